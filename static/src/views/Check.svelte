<!-- The page of one check, which is created again for another check. -->
<script lang="ts">
  import CheckPage from '../components/checks/CheckPage.svelte';
  import { route } from '../lib/route.svelte';
</script>

{#key route.check}
  {#if route.check !== undefined}
    <CheckPage name={route.check} />
  {/if}
{/key}
