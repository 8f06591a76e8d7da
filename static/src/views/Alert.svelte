<!-- The view of one alert, which is created again for another alert. -->
<script lang="ts">
  import AlertPage from '../components/alerts/AlertPage.svelte';
  import { route } from '../lib/route.svelte';
</script>

{#key route.alert}
  {#if route.alert !== undefined}<AlertPage id={route.alert} />{/if}
{/key}
