<!--
  This table below a chart has a row for each line. It shows the value at the cursor, or else the
  latest value, and the minimum, average and maximum over the time range.
-->
<script lang="ts">
  import { alertLevelOf } from '../../lib/alerts/colour';
  import type { Chart } from '../../lib/charts/charts';
  import type { Summary } from '../../lib/charts/chart-data';
  import { formatValue } from '../../lib/charts/units';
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
  }
  const { chart, summaries, areGone, atCursor, alerts }: Props = $props();

  const written = (value: number | undefined) =>
    value === undefined ? '–' : formatValue(chart.unit, value, chart.symbol);

  /** The table's rows are indices into `chart.lines`. */
  const columns: Column<number>[] = $derived([
    { id: 'line', heading: SUMMARY.line, kind: 'name' },
    { id: 'latest', heading: atCursor ? SUMMARY.cursor : SUMMARY.latest, kind: 'number' },
    ...(['minimum', 'average', 'maximum'] as const).map((id) => ({
      ...({ id, heading: SUMMARY[id], kind: 'number' } as const),
      text: (index: number) => written(summaries[index]?.[id]),
    })),
  ]);
</script>

<div>
  <Table
    caption={SUMMARY.caption(chart.heading)}
    {columns}
    rows={[...chart.lines.keys()]}
    isCompact
  >
    {#snippet cell(index: number, id: string)}
      {@const line = chart.lines[index]}
      {#if id === 'line'}
        <span title={line?.name}>
          <LineSwatch
            {index}
            isArea={chart.stack !== undefined}
            isOthers={line?.isOthers ?? false}
          />
          {line?.name}
        </span>
      {:else}
        <b data-level={atCursor ? undefined : alertLevelOf(alerts, line?.parts[0] ?? '')}
          >{atCursor?.[index] ?? written(areGone[index] ? undefined : summaries[index]?.latest)}</b
        >
      {/if}
    {/snippet}
  </Table>
</div>

<style>
  div {
    :global(th.name) {
      max-width: 0;
      overflow: hidden;
      text-overflow: ellipsis;
      white-space: nowrap;
    }

    /* The name column's heading is only for screen readers. */
    :global(thead th.name) {
      clip-path: inset(50%);
    }

    :global(td) {
      min-width: 4.6rem;
    }

    :global(svg) {
      margin-right: 0.2rem;
      vertical-align: middle;
    }

    @media (width <= 40rem) {
      :global([data-column='minimum']) {
        display: none;
      }
    }
  }

  [data-level='MEDIUM'] {
    color: var(--medium);
  }

  [data-level='HIGH'] {
    color: var(--high);
  }
</style>
