<!--
  This view shows the fleet as a table. The filter, the sort order, the columns and the picked hosts
  are stored in the URL.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import NoMatch from '../components/filter/NoMatch.svelte';
  import FleetTable from '../components/table/FleetTable.svelte';
  import PickedHosts from '../components/table/PickedHosts.svelte';
  import PrintedTable from '../components/table/PrintedTable.svelte';
  import { clock } from '../lib/clock.svelte';
  import { selection } from '../lib/filter/selection.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import { loadForecasts } from '../lib/fleet/forecasts.svelte';
  import { parsePicked } from '../lib/fleet/picked';
  import { isShortcut } from '../lib/keyboard';
  import { forecastsFailed } from '../lib/messages/common';
  import { route } from '../lib/route.svelte';
  import { SORT_SHORTCUTS } from '../lib/table/columns';
  import { HostOrder } from '../lib/table/sort';
  import { table } from '../lib/table/table.svelte';

  const hostOrder = new HostOrder();
  let list: { focus: () => void };

  const hosts = $derived.by(() => {
    const { sortKey, direction, orderFreeze } = table;
    const request = { sortKey, direction, filter: route.query.q ?? '', first: selection.named };
    const serverNowMs = untrack(() => clock.serverNowMs);
    return hostOrder.next(
      selection.indices,
      request,
      orderFreeze.isFrozen,
      fleet.store,
      serverNowMs,
    );
  });
  const picked = $derived(parsePicked(route.query.hosts));

  const forecasts = loadForecasts(() =>
    table.sortKey === 'full' || table.columns.includes('full') ? {} : undefined,
  );
  $effect(() => {
    fleet.setForecasts(forecasts.response?.disks ?? []);
  });

  $effect(() => {
    table.listed = () => hosts;
    return () => (table.listed = undefined);
  });

  function focus() {
    list.focus();
  }

  function sortOnKey(event: KeyboardEvent) {
    if (event.repeat || !isShortcut(event)) return;
    const column = SORT_SHORTCUTS.find((one) => one.startsWith(event.key.toLowerCase()));
    if (column === undefined) return;
    table.sortBy(column, 'descending');
    window.scrollTo(0, 0);
  }
</script>

<svelte:document onkeydown={sortOnKey} />

{#if forecasts.problem}
  <p class="callout" role="status">{forecastsFailed(forecasts.problem.serverMessage)}</p>
{/if}
<!-- The table stays mounted even when no host matches, so that it keeps the focus. -->
<FleetTable bind:this={list} {hosts} {picked} />
{#if hosts.length === 0}<NoMatch {focus} />{/if}
<PickedHosts {picked} {focus} />
<PrintedTable {hosts} columns={table.columns} />
