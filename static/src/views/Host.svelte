<!--
  This view shows the host that the URL names. It recreates the page when the URL names another
  host, so that no state carries over.
-->
<script lang="ts">
  import HostPage from '../components/host-page/HostPage.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import { send } from '../lib/request';
  import { route } from '../lib/route.svelte';

  const absent = $derived(
    fleet.membership > 0 && fleet.indexOf(route.host ?? '') === undefined ? route.host : undefined,
  );

  /** Redirects a link with a host's former name to its new name, and keeps the link's query. */
  async function redirectIfRenamed(former: string) {
    const { host } = await send<{ host: string }>(
      'GET',
      `hosts/${encodeURIComponent(former)}/name`,
    );
    // Redirecting would close an open dialog, such as the one that confirms the rename.
    if (host !== former && route.host === former && !document.querySelector('dialog[open]'))
      location.replace(location.hash.replace(/^[^?]*/, `#/hosts/${host}`));
  }

  $effect(() => {
    // If the lookup fails, the page just reports that the host is unknown.
    if (absent !== undefined) redirectIfRenamed(absent).catch(() => undefined);
  });
</script>

{#key route.host}
  {#if route.host !== undefined}
    <HostPage host={route.host} />
  {/if}
{/key}
