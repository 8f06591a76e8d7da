<!--
  This view is the first screen while the fleet has only one host. It shows that host's page, with a
  button to add another.
-->
<script lang="ts">
  import AddButton from '../components/hosts/AddButton.svelte';
  import HostPage from '../components/host-page/HostPage.svelte';
  import { firstScreen } from '../lib/first-screen.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import { moreHosts } from '../lib/messages/app';
  import { visitor } from '../lib/visitor.svelte';

  const { keepHost } = firstScreen;
  const host = $derived(firstScreen.host);
</script>

<svelte:document
  onpointermove={keepHost}
  onpointerdown={keepHost}
  onkeydown={keepHost}
  onwheel={keepHost}
/>

{#snippet actions()}
  <span role="status" class={{ unseen: fleet.total === 1 }}>
    {#if fleet.total > 1}<a href={firstScreen.link('table')}>{moreHosts(fleet.total)}</a>{/if}
  </span>
  {#if visitor.seesAddHostCommand}<AddButton isShort />{/if}
{/snippet}

{#key host}
  {#if host !== undefined}<HostPage {host} isAlone {actions} />{/if}
{/key}
