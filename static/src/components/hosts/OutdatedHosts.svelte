<!--
  This list in the upgrade dialog shows the hosts with an outdated tracker. A host stays in the list
  after its upgrade, and is marked as done.
-->
<script lang="ts">
  import { SvelteSet } from 'svelte/reactivity';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { sortByName } from '../../lib/fleet/names';
  import { trackerHosts, trackerOf } from '../../lib/hosts/trackers';
  import { connection } from '../../lib/live/connection.svelte';
  import { TRACKERS } from '../../lib/messages/hosts';
  import Badge from '../../ui/Badge.svelte';

  const MAX_SHOWN = 10;

  const hosts = $derived(trackerHosts(fleet));
  const seen = new SvelteSet<string>();
  const upgraded = $derived(hosts.current.filter((host) => seen.has(host)));
  /** Outdated hosts come first, so that a truncated list always shows what is left to do. */
  const listed = $derived(
    [hosts.outdated, upgraded].flatMap((some) => sortByName([...some], hostTitle)),
  );

  $effect(() => {
    for (const host of hosts.outdated) seen.add(host);
  });
</script>

<b role="status">{TRACKERS.summary(hosts, connection.serverVersion)}</b>
<ul class="card entries">
  {#each listed.slice(0, MAX_SHOWN) as host (host)}
    {const tracker = $derived(trackerOf(fleet, host))}
    <li>
      <span><bdi>{hostTitle(host)}</bdi> <small>{TRACKERS.version(tracker)}</small></span>
      {#if tracker?.state === 'current'}
        <Badge tone="good">{TRACKERS.upgraded}</Badge>
      {:else if alerts.isOffline(host)}
        <Badge tone="unknown">{TRACKERS.offline}</Badge>
      {/if}
    </li>
  {/each}
</ul>
{#if listed.length > MAX_SHOWN}<small>{TRACKERS.more(listed.length - MAX_SHOWN)}</small>{/if}

<style>
  ul > li {
    padding-block: var(--gap-small);
  }
</style>
