<!--
  This view shows the alert that the URL names. It recreates the page when the URL names another
  alert, so that no state carries over.
-->
<script lang="ts">
  import AlertPage from '../components/alerts/AlertPage.svelte';
  import { route } from '../lib/route.svelte';
</script>

{#key route.alert}
  {#if route.alert !== undefined}<AlertPage id={route.alert} />{/if}
{/key}
