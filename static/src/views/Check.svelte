<!--
  This view shows the check that the URL names. It recreates the page when the URL names another
  check, so that no state carries over.
-->
<script lang="ts">
  import CheckPage from '../components/checks/CheckPage.svelte';
  import { route } from '../lib/route.svelte';
</script>

{#key route.check}
  {#if route.check !== undefined}
    <CheckPage name={route.check} />
  {/if}
{/key}
