<!-- The hosts on paper. The list on the screen has elements only for the rows in sight. -->
<script lang="ts">
  import { flushSync } from 'svelte';
  import { alerts } from '../lib/alerts/alerts.svelte';
  import { clock } from '../lib/clock.svelte';
  import { isMetricColumn, metricOf, type Column } from '../lib/columns';
  import { fleet } from '../lib/fleet.svelte';
  import { route } from '../lib/route.svelte';
  import { metricText, readRow } from '../lib/row-figures';
  import { silenceMark } from '../lib/words/alerts';
  import * as words from '../lib/words/table';

  const { hosts, columns }: { hosts: Uint32Array; columns: readonly Column[] } = $props();

  /** About fifty sheets. A browser takes too long to lay out many more. */
  const MAX_ROWS = 2_000;

  let paper: { caption: string; columns: Column[]; rows: string[][] } | undefined = $state.raw();

  function print() {
    const { store } = fleet;
    const { serverNowMs } = clock;
    const printed = columns.filter((column) => column !== 'chart');
    const listed = hosts.filter((index) => store.has(index));
    const rows = Array.from(listed.subarray(0, MAX_ROWS), (index) => {
      const row = readRow(store, index, 0);
      const freshness = store.freshness(index, serverNowMs);
      const grade = store.grade(index, serverNowMs);
      const cells = words.printedCells(
        row,
        grade,
        freshness,
        alerts.countOf(row.name),
        silenceMark(alerts.silencesOf(row.name)),
        serverNowMs,
      );
      return printed.map((column) =>
        isMetricColumn(column)
          ? (metricText(store, metricOf(column), index) ?? '–')
          : cells[column],
      );
    });
    const caption = words.printedCaption(rows.length, listed.length, route.query.q, serverNowMs);
    paper = { caption, columns: printed, rows };
    // The browser prints right after the event.
    flushSync();
  }
</script>

<svelte:window
  onbeforeprint={print}
  onafterprint={() => {
    paper = undefined;
  }}
/>

{#if paper}
  <table>
    <caption>{paper.caption}</caption>
    <thead>
      <tr>
        {#each paper.columns as column (column)}<th>{words.heading(column)}</th>{/each}
      </tr>
    </thead>
    <tbody>
      {#each paper.rows as row (row)}
        <tr>
          {#each row as text, at (at)}<td data-printed={paper.columns[at]}>{text}</td>{/each}
        </tr>
      {/each}
    </tbody>
  </table>
{/if}

<style>
  table {
    width: 100%;
    font-size: 7.5pt;
    text-align: left;
    border-collapse: collapse;
  }

  caption {
    padding-block: 0.6rem;
    font-size: 9pt;
    text-align: left;
  }

  tr {
    break-inside: avoid;
    border-bottom: 1px solid var(--line-strong);
  }

  th,
  td {
    padding: 2pt 6pt 2pt 0;
    white-space: nowrap;
  }

  [data-printed='name'] {
    font-weight: 600;
  }

  [data-printed='name'],
  [data-printed='level'],
  [data-printed='labels'] {
    min-width: 7em;
    white-space: normal;
    overflow-wrap: anywhere;
  }

  @media screen {
    table {
      display: none;
    }
  }
</style>
