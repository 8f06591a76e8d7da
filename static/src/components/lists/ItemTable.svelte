<!--
  This table lists containers, services or drives, either of one host or of the whole fleet. Each
  name links to the item's charts.
-->
<script lang="ts">
  import { openDismissDialog } from '../../lib/alerts/actions';
  import { alerts as allAlerts } from '../../lib/alerts/alerts.svelte';
  import { alertLevelOf } from '../../lib/alerts/colour';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import type { AlertEntry, Column as ValueColumn } from '../../lib/generated';
  import { COLUMN, nextSort, type ItemRow } from '../../lib/lists/rows';
  import { ROW } from '../../lib/messages/alert-list';
  import { HEADINGS, itemValue, stateText } from '../../lib/messages/lists';
  import { columnName } from '../../lib/messages/metrics';
  import { link } from '../../lib/route.svelte';
  import { visitor } from '../../lib/visitor.svelte';
  import type { Sort } from '../../ui/sort';
  import Table, { type Column } from '../../ui/Table.svelte';
  import ItemText from './ItemText.svelte';
  import Since from './Since.svelte';
  import StateBadge from './StateBadge.svelte';

  interface Props {
    caption: string;
    rows: readonly ItemRow[];
    numbers: readonly ValueColumn[];
    /** The name of a fact that gets its own column, such as the Compose project. */
    fact?: string | undefined;
    /** The facts to omit, because they are shown elsewhere. */
    without?: readonly string[];
    hasHosts?: boolean;
    /**
     * In a table of mixed kinds, which share no columns, these give a row's kind and main values.
     */
    kindTitle?: ((row: ItemRow) => string) | undefined;
    summary?: ((row: ItemRow) => ItemRow['values']) | undefined;
    group?: ((row: ItemRow) => string) | undefined;
    /** An active alert colours the value that it is about. */
    alerts?: readonly AlertEntry[];
    nowMs: number;
    href: (row: ItemRow) => string;
    sort: Sort;
    sorted: (sort: Sort) => void;
  }
  const {
    caption,
    rows,
    numbers,
    fact,
    without = [],
    hasHosts = false,
    kindTitle,
    summary,
    group,
    alerts = [],
    nowMs,
    href,
    sort,
    sorted,
  }: Props = $props();

  const keyOf = ({ kind, name }: ItemRow) => `${kind}:${name}`;
  const usesHost = ({ values }: ItemRow) =>
    numbers.some(({ name, part_of }) => part_of !== undefined && name in values);

  const columns = $derived.by((): Column<ItemRow>[] => {
    const all: Column<ItemRow>[] = [];
    const sortable = (id: keyof typeof HEADINGS, kind?: 'state' | 'name' | 'number') =>
      all.push({ id, heading: HEADINGS[id], isSortable: true, ...(kind && { kind }) });
    if (rows.some(({ state }) => state)) sortable('state', 'state');
    sortable('name', 'name');
    if (hasHosts) sortable('host');
    if (kindTitle) all.push({ id: 'kind', heading: HEADINGS.kind, text: kindTitle });
    if (fact !== undefined && rows.some(({ facts }) => facts[fact]))
      all.push({
        id: 'fact',
        heading: columnName(fact),
        text: ({ facts }: ItemRow) => facts[fact] ?? '',
      });
    for (const { name } of numbers)
      all.push({ id: COLUMN + name, heading: columnName(name), kind: 'number', isSortable: true });
    if (rows.some(({ since_ms }) => since_ms !== undefined)) sortable('since', 'number');
    return all;
  });
</script>

<div class="items">
  <Table
    {caption}
    {columns}
    {rows}
    groupOf={group}
    {sort}
    sortBy={(by: string) => {
      sorted(nextSort(sort, by));
    }}
    key={(row: ItemRow) => `${row.host} ${keyOf(row)}`}
    attributes={({ name, state }: ItemRow) => ({ 'data-item': name, 'data-state': state })}
    isBrief={(row: ItemRow) => row.state === 'ok' && usesHost(row)}
    hasCards
  >
    {#snippet cell(row: ItemRow, id: string)}
      {#if id === 'name'}
        <a href={href(row)}><bdi>{row.name}</bdi></a>
        <span class="soft">{stateText(row.text)}</span>
        {#if row.missing && visitor.may('operator')}
          <button
            type="button"
            class="link screen-only"
            aria-label="{ROW.dismiss}: {row.name}"
            onclick={() => openDismissDialog(row.host, keyOf(row))}
          >
            {ROW.dismiss}
          </button>
        {/if}
        <div class={{ minor: summary === undefined }}>
          <ItemText facts={row.facts} values={summary?.(row) ?? {}} without={[...without, fact]} />
        </div>
      {:else if id === 'state'}
        <StateBadge
          state={row.state}
          isRunning={usesHost(row)}
          isQuiet={allAlerts.isQuiet(row.host, `${row.kind}:${row.name}`)}
        />
      {:else if id === 'host'}
        <a href={link({ host: row.host }, { kind: row.kind, tab: 'lists' })}>
          <bdi>{hostTitle(row.host)}</bdi>
        </a>
      {:else if id === 'since'}
        <Since sinceMs={row.since_ms} {nowMs} />
      {:else}
        {const name = $derived(id.slice(COLUMN.length))}
        {const metric = $derived(row.values[name])}
        {#if metric}
          <span data-level={alertLevelOf(alerts, `${keyOf(row)}:${name}`)}>
            {itemValue(metric)}
          </span>
        {/if}
      {/if}
    {/snippet}
  </Table>
</div>

<style>
  .items {
    position: relative;
    overflow-x: auto;

    @media (width > 60rem) {
      :global(th.name) {
        width: 40%;
        min-width: 12rem;
      }

      :global(.state) {
        width: 6.5rem;
      }
    }

    /* A card has room for four values in a line, and the age of a healthy state matters least. */
    @media screen and (width <= 40rem) {
      :global(:is(thead, [data-state='ok']) [data-column='since']) {
        display: none;
      }

      /* A running container shows its host and its first two values. Its page has the rest. */
      :global([data-brief] :is([data-column='fact'], .number + .number ~ .number)) {
        display: none;
      }
    }

    :global(thead .number button) {
      white-space: normal;
    }
  }

  a + .soft {
    margin-left: 0.3rem;
  }

  [data-level] {
    font-weight: 600;
    color: var(--high);
  }

  [data-level='MEDIUM'] {
    color: var(--medium);
  }
</style>
