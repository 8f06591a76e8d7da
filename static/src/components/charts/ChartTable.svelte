<!--
  This is the legend of a chart. It shows each line's value at the cursor, or else its latest value.
  Expanded, it is a table that also has the minimum, average and maximum over the time range.
  Screen readers always get the whole table.
-->
<script lang="ts">
  import { alertLevelOf } from '../../lib/alerts/colour';
  import type { Chart } from '../../lib/charts/charts';
  import type { Summary } from '../../lib/charts/chart-data';
  import { colourNumber } from '../../lib/charts/palette';
  import { legendFormat } from '../../lib/charts/units';
  import type { AlertEntry } from '../../lib/generated';
  import { SUMMARY } from '../../lib/messages/host-page';
  import Table, { type Column } from '../../ui/Table.svelte';
  import LineSwatch from './LineSwatch.svelte';

  interface Props {
    chart: Chart;
    /** One summary for each line, or `null` for a line without samples in the range. */
    summaries: readonly (Summary | null)[];
    /** For each line, whether it ends before the other lines, as when a container was removed. */
    areGone: readonly boolean[];
    /** The value of each line at the cursor, or `undefined` if there is no cursor. */
    atCursor: readonly string[] | undefined;
    /** The host's alerts. An active alert colours the latest value of its line. */
    alerts: readonly AlertEntry[];
    /** Whether history is still loading. The live samples alone say nothing about the range. */
    isPending: boolean;
    isExpanded: boolean;
  }
  const { chart, summaries, areGone, atCursor, alerts, isPending, isExpanded }: Props = $props();

  const write = $derived(legendFormat(chart, summaries));

  /** The table's rows are indices into `chart.lines`. */
  const columns: Column<number>[] = $derived([
    { id: 'line', heading: SUMMARY.line, kind: 'name' },
    { id: 'latest', heading: atCursor ? SUMMARY.cursor : SUMMARY.latest, kind: 'number' },
    ...(['minimum', 'average', 'maximum'] as const).map((id) => ({
      ...({ id, heading: SUMMARY[id], kind: 'number' } as const),
      text: (index: number) => write(isPending ? undefined : summaries[index]?.[id]),
    })),
  ]);
</script>

<div
  class={{
    line: !isExpanded,
    many: chart.stack !== undefined && chart.lines.length > 2,
    single: chart.lines.length === 1 && !chart.stack,
  }}
>
  <Table
    caption={SUMMARY.caption(chart.heading)}
    {columns}
    rows={[...chart.lines.keys()]}
    isCompact
  >
    {#snippet cell(index: number, id: string)}
      {const line = $derived(chart.lines[index])}
      {#if id === 'line'}
        <span title={line?.name}>
          <LineSwatch
            {index}
            colour={colourNumber(chart, index)}
            isArea={chart.stack !== undefined}
            isOthers={line?.isOthers ?? false}
          />
          {line?.name}
        </span>
      {:else}
        <b data-level={atCursor ? undefined : alertLevelOf(alerts, line?.parts[0] ?? '')}>
          {atCursor?.[index] ?? write(areGone[index] ? undefined : summaries[index]?.latest)}
        </b>
      {/if}
    {/snippet}
  </Table>
</div>

<style>
  div {
    flex: 1 1 auto;
    min-width: 0;

    /* The name column's heading is only for screen readers. */
    :global(thead th.name) {
      clip-path: inset(50%);
    }

    &:not(.line) {
      flex-basis: 100%;
    }
  }

  .line {
    color: var(--ink-soft);

    :global(table) {
      display: block;
    }

    :global(:is(tbody, tr)) {
      display: flex;
      column-gap: 0.35rem;
      max-width: 100%;
    }

    :global(tbody) {
      flex-wrap: wrap;
      column-gap: var(--gap);
    }

    :global(table tbody tr :is(th, td)) {
      width: auto;
      padding: 0;
    }

    /* Columns keep a long legend tidy, and keep it from reflowing while its values change. */
    &.many :global(tbody) {
      display: grid;
      grid-template-columns: repeat(auto-fill, minmax(9.25rem, 1fr));
    }

    :global(table tbody th.name) {
      overflow: hidden;
      text-overflow: ellipsis;
      white-space: nowrap;
    }

    /* Only a single line leaves room for its statistics, and the heading already names it. */
    :global(thead),
    &.single :global(th),
    &:not(.single) :global(td:not([data-column='latest'])) {
      position: absolute;
      max-width: 1px;
      overflow: hidden;
      clip-path: inset(50%);
      white-space: nowrap;
    }

    &.single :global(td:not([data-column='latest'])::before) {
      margin-left: 0.35rem;
      content: attr(data-label) ' ' / '';
    }

    @media (width <= 40rem) {
      :global([data-column='minimum']) {
        display: none;
      }
    }
  }

  b {
    color: var(--ink);
  }

  [data-level='MEDIUM'] {
    color: var(--medium);
  }

  [data-level='HIGH'] {
    color: var(--high);
  }
</style>
