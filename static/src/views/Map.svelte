<!-- This view shows the fleet as a map with one cell for each host. -->
<script lang="ts">
  import NoMatch from '../components/filter/NoMatch.svelte';
  import FleetMap from '../components/map/FleetMap.svelte';
  import { alerts } from '../lib/alerts/alerts.svelte';
  import { clock } from '../lib/clock.svelte';
  import { selection } from '../lib/filter/selection.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import { connection } from '../lib/live/connection.svelte';
  import { Arranger } from '../lib/map/arranger.svelte';
  import { parseGrouping } from '../lib/map/grouping';
  import * as messages from '../lib/messages/map';
  import { route } from '../lib/route.svelte';
  import { table } from '../lib/table/table.svelte';

  const arranger = new Arranger(fleet);
  const { orderFreeze } = table;
  let map: { focus: () => void };

  // These are derived separately, so that selecting another host does not rearrange the map.
  const grouping = $derived(parseGrouping(route.query.group));
  const request = $derived({ grouping, filter: selection.filter });

  $effect(() => {
    arranger.update(request, clock.nowMs, clock.serverNowMs, orderFreeze.isFrozen, alerts.indices);
  });

  /** The labels to group by. They include the label in the URL, even if no host has it. */
  const labels = $derived.by(() => {
    const chosen = grouping.startsWith('label:') ? [grouping.slice('label:'.length)] : [];
    return [...new Set([...selection.catalogue.labels.keys(), ...chosen])].sort();
  });

  /** Returns the host whose name was typed in the search, or else the first host on the map. */
  function firstHost(): string | undefined {
    const { named, indices } = selection;
    const index =
      named !== undefined && indices.includes(named) ? named : arranger.current.order[0];
    return index === undefined ? undefined : fleet.store.info(index)?.host;
  }

  $effect(() =>
    selection.connect({
      openFirst: () => {
        const host = firstHost();
        if (host === undefined) return;
        select(host);
        route.go({ host });
      },
      focusFirst: () => {
        route.change({ selected: firstHost() }, 'replace');
        map.focus();
      },
    }),
  );

  // The map needs no sparklines or host details from the server.
  $effect(() => {
    connection.subscribe({ rows: [], detail: [] });
  });

  function select(host: string) {
    route.change({ selected: host }, 'replace');
  }
</script>

<!-- The map stays mounted even when no host matches, so that it keeps the focus. -->
<FleetMap
  bind:this={map}
  arrangement={arranger.current}
  {grouping}
  selected={route.query.selected}
  {select}
  open={(host: string) => {
    route.go({ host });
  }}
  {orderFreeze}
  isStale={!fleet.canDetectLateness}
>
  <label class="cluster screen-only">
    <span class="soft">{messages.GROUP_BY}</span>
    <select
      value={grouping}
      onchange={(event) => {
        const { value } = event.currentTarget;
        route.change({ group: value === 'none' ? undefined : value });
      }}
    >
      <option value="none">{messages.BY_NOTHING}</option>
      <option value="level">{messages.BY_LEVEL}</option>
      <option value="name">{messages.BY_NAME}</option>
      {#if labels.length > 0}
        <optgroup label={messages.BY_LABEL}>
          {#each labels as label (label)}
            <option value="label:{label}">{label}</option>
          {/each}
        </optgroup>
      {/if}
    </select>
  </label>
</FleetMap>
{#if arranger.current.order.length === 0 && selection.isFiltered}
  <NoMatch
    focus={() => {
      map.focus();
    }}
  />
{/if}

<style>
  select {
    max-width: 12rem;
  }
</style>
