<!-- The page of one host, which is created again for another host. -->
<script lang="ts">
  import HostPage from '../components/host-page/HostPage.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import { send } from '../lib/request';
  import { route } from '../lib/route.svelte';

  const absent = $derived(
    fleet.membership > 0 && fleet.indexOf(route.host ?? '') === undefined ? route.host : undefined,
  );

  /** An old link leads to the new name, and keeps its time range. */
  async function redirectIfRenamed(former: string) {
    const { host } = await send<{ host: string }>(
      'GET',
      `hosts/${encodeURIComponent(former)}/name`,
    );
    // Leaving would close an open dialog, such as the one that confirms the rename.
    if (host !== former && route.host === former && !document.querySelector('dialog[open]'))
      location.replace(location.hash.replace(/^[^?]*/, `#/hosts/${host}`));
  }

  $effect(() => {
    // Without an answer, the page says that the host is unknown.
    if (absent !== undefined) redirectIfRenamed(absent).catch(() => undefined);
  });
</script>

{#key route.host}
  {#if route.host !== undefined}
    <HostPage host={route.host} />
  {/if}
{/key}
