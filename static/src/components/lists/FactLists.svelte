<!--
  This panel shows short reports about the host itself, such as a pending reboot. The host sends
  them as lists of items, as it does containers, but they get no tab of their own (see
  `lib/lists/kinds.ts`).
-->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import type { HostList } from '../../lib/generated';
  import { titleOf } from '../../lib/lists/kinds';
  import { itemLink } from '../../lib/lists/links';
  import { rowsOf } from '../../lib/lists/rows';
  import { MAX_IN_FILE } from '../../lib/lists/states';
  import { PANEL } from '../../lib/messages/lists';
  import { columnName } from '../../lib/messages/metrics';
  import Panel from '../host-page/Panel.svelte';
  import ItemText from './ItemText.svelte';
  import ListNotices from './ListNotices.svelte';
  import StateBadge from './StateBadge.svelte';

  interface Props {
    host: string;
    lists: readonly HostList[];
    isFresh: boolean;
    /** The current time by the host's clock. */
    nowMs: number;
  }
  const { host, lists, isFresh, nowMs }: Props = $props();

  const kind = $derived(lists.map(({ list }) => list.kind).join());

  /**
   * Returns the lines to show for a list. Items that are OK and have no details are left out, but
   * one line remains if all items are like that.
   */
  function linesOf(hostList: HostList) {
    const all = rowsOf(host, hostList, isFresh);
    const informative = all.filter(
      ({ state, text, values }) =>
        state !== 'ok' || Boolean(text) || Object.keys(values).length > 0,
    );
    const isNamed = all.length > 1 && informative.length > 0;
    return (informative.length > 0 ? informative : all.slice(0, 1)).map((row) => ({
      row,
      label: titleOf(hostList.list) + (isNamed ? `: ${columnName(row.name)}` : ''),
    }));
  }
</script>

<Panel
  heading={PANEL.status}
  file={() => ({
    name: `${host} status`,
    requests: [['items', { host, kind, limit: MAX_IN_FILE }]],
  })}
>
  {#each lists as hostList (hostList.list.kind)}
    <div class="stack" data-list={hostList.list.kind}>
      {#each linesOf(hostList) as { row, label } (row.name)}
        <div data-item={row.name} data-state={row.state}>
          <p class="cluster">
            <a href={itemLink(row.kind, row.name)}>{label}</a>
            <span class="end">
              <StateBadge
                state={row.state}
                isQuiet={alerts.isQuiet(host, `${row.kind}:${row.name}`)}
              />
            </span>
          </p>
          {#if row.text}<small>{row.text}</small>{/if}
          <ItemText values={row.values} facts={row.facts} />
        </div>
      {:else}
        <p>{titleOf(hostList.list)}</p>
      {/each}
      <ListNotices {hostList} {nowMs} />
    </div>
  {/each}
</Panel>

<style>
  .stack {
    gap: var(--gap-small);
    padding-block: var(--gap-small);
    overflow-wrap: anywhere;
    border-top: 1px solid var(--line);
  }
</style>
