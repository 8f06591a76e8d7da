<!-- This component shows one host in the host table, as a row or, on a phone, as a card. -->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { alertLevelOf } from '../../lib/alerts/colour';
  import { clock } from '../../lib/clock.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { levelOfNumber } from '../../lib/fleet/levels';
  import { STATUS_NAMES } from '../../lib/messages/common';
  import * as messages from '../../lib/messages/table';
  import { cellText, type ValueColumn } from '../../lib/table/cells';
  import {
    isLabelColumn,
    isMetricColumn,
    isNumber,
    isUsage,
    labelColumn,
    labelOf,
    metricOf,
    type HostColumn,
    type LabelColumn,
  } from '../../lib/table/columns';
  import type { LiveRows } from '../../lib/table/live-rows';
  import Meter from '../Meter.svelte';
  import UsageLevel from '../UsageLevel.svelte';
  import HostName from './HostName.svelte';
  import HostStatus from './HostStatus.svelte';
  import LabelValue from './LabelValue.svelte';
  import Sparkline from './Sparkline.svelte';

  interface Props {
    /** Index of the host in the store. */
    index: number;
    /** Position in the whole list, from 0. */
    position: number;
    id: string;
    columns: readonly (HostColumn | LabelColumn)[];
    /** Whether labels without a column of their own are shown beside the host's name. */
    hasLabels: boolean;
    /** The hosts that are picked for a comparison. */
    picked: readonly string[];
    rows: LiveRows;
    isSelected: boolean;
    /** Returns those problems of a host that have not raised an alert. */
    unalerted: (host: string) => string[];
  }
  const { index, position, id, columns, hasLabels, picked, rows, isSelected, unalerted }: Props =
    $props();

  /** For each column, the series or series prefix whose alerts colour its value. */
  const SERIES: Partial<Record<ValueColumn, string>> = {
    cpu: 'cpu',
    memory: 'memory',
    swap: 'swap',
    disk: 'disk:',
    load: 'load_1m',
    received: 'network:',
    sent: 'network:',
    temperature: 'temperature:',
    uptime: 'uptime',
  };

  let samples = $state(0);
  $effect(() =>
    rows.subscribe(index, () => {
      samples += 1;
    }),
  );

  /**
   * The store is not reactive. This object is recreated for each sample of the host, so values that
   * read the store through it stay current.
   */
  const live = $derived({
    store: fleet.store,
    tick: samples + fleet.membership,
    canDetectLateness: fleet.canDetectLateness,
  });
  const info = $derived(live.store.info(index) ?? { host: '' });
  const raised = $derived(alerts.of(info.host));
  const freshness = $derived(live.store.freshness(index, clock.serverNowMs));
  const status = $derived(live.store.status(index, clock.serverNowMs));
  const level = $derived(levelOfNumber(live.store.columns.level[index]));
  const named = $derived(unalerted(info.host));
  const problems = $derived(
    messages.hostProblems(live.store, index, raised, clock.serverNowMs, named),
  );

  const showsLabel = (name: string, value: string) =>
    hasLabels && (value === '' || !columns.includes(labelColumn(name)));

  function textOf(column: ValueColumn): string {
    // The values of an added metric column arrive separately from the samples. Read
    // `fleet.version`, so that the text is updated when they do.
    if (isMetricColumn(column) && fleet.version === 0) return '';
    return cellText(live.store, index, column, column === 'age' ? clock.serverNowMs : NaN);
  }

  function titleOf(column: ValueColumn): string | undefined {
    if (column === 'uptime' && info.booted_ms !== undefined)
      return messages.upSince(info.booted_ms);
    if (column === 'usage') return messages.usageCauses(live.store, index);
    return column === 'age' ? messages.sampleTimes(live.store.columns, index) : undefined;
  }
</script>

{#snippet value(column: ValueColumn, text: string)}
  {#if text === ''}
    <span class="soft" aria-hidden="true">–</span><span class="unseen">{messages.NOT_SENT}</span>
  {:else if isLabelColumn(column)}
    <LabelValue name={labelOf(column)} value={text} />
  {:else if column === 'usage'}
    <UsageLevel {level} />
  {:else}
    {@const series = isMetricColumn(column) ? metricOf(column) : SERIES[column]}
    {@const alertLevel = series === undefined ? undefined : alertLevelOf(raised, series)}
    <span class="figure" data-alert-level={alertLevel}>{text}</span>
    {#if alertLevel}
      <span class="unseen">{STATUS_NAMES[alertLevel === 'HIGH' ? 'critical' : 'warning']}</span>
    {/if}
    {#if column === 'memory' && info.memory_total_bytes !== undefined}
      <small class="total not-on-phone">{messages.totalNote(info.memory_total_bytes)}</small>
    {/if}
    {#if isUsage(column)}
      {@const { columns } = live.store}
      {@const level = levelOfNumber(columns[`${column}Level`][index])}
      <Meter percentage={columns[column][index] ?? NaN} {level} {alertLevel} />
    {/if}
  {/if}
{/snippet}

<div
  {id}
  class="row"
  class:stale={freshness !== 'fresh' || !live.canDetectLateness || status === 'paused'}
  role="row"
  tabindex="-1"
  aria-rowindex={position + 1}
  aria-selected={isSelected}
  data-host={info.host}
  data-index={index}
  data-status={status}
  data-freshness={freshness}
>
  {#each columns as column (column)}
    {#if column === 'name'}
      <HostName {info} {showsLabel} {picked} />
    {:else if column === 'level'}
      <HostStatus {info} {status} {problems} />
    {:else if column === 'chart'}
      <div role="gridcell" class="chart" data-cell="chart">
        <Sparkline {index} tick={live.tick} />
      </div>
    {:else}
      <div
        role="gridcell"
        class="value"
        class:number={isNumber(column)}
        data-cell={column}
        title={titleOf(column)}
      >
        <!--
          Each cell repeats its heading, because screen readers do not get it from the column.
        -->
        <small class="label">{messages.heading(column)}</small>
        {@render value(column, textOf(column))}
      </div>
    {/if}
  {/each}
</div>

<style>
  .row {
    display: grid;
    grid-template-columns: var(--template);
    column-gap: var(--column-gap);
    align-items: center;
    height: var(--line-height);
    padding-inline: var(--padding);
    /* Containment lets the browser lay out and paint each row independently. */
    contain: strict;
    border-top: 1px solid var(--line);
    cursor: pointer;
  }

  .row:hover {
    background: var(--surface-raised);
  }

  .row[aria-selected='true'] {
    background: color-mix(in srgb, var(--accent) 7%, var(--surface));
    box-shadow: inset 3px 0 var(--accent);
  }

  .value {
    white-space: nowrap;
  }

  .value > :global(.track) {
    margin-top: 0.2rem;
  }

  .figure {
    font-weight: 500;
  }

  [data-alert-level='MEDIUM'] {
    color: var(--medium);
  }

  [data-alert-level='HIGH'] {
    color: var(--high);
  }

  .chart {
    height: 2rem;
  }

  /* Outdated values are paler but readable. They lose their colour, so as not to look healthy. */
  .stale .figure {
    color: var(--ink-soft);
  }

  .stale:not([data-status='offline']) :global(.badge),
  .stale :is(.chart, .value) {
    filter: grayscale(1);
  }

  @media (width > 40rem) {
    .label {
      position: absolute;
      clip-path: inset(50%);
    }

    .number {
      text-align: right;
    }

    [data-cell^='label:'] {
      display: flex;
    }
  }

  /* These heights must add up to `cardHeightRem` in lib/table/layout.ts. */
  @media (width <= 40rem) {
    .row {
      grid-template: 1.4rem 1.9rem / repeat(4, minmax(0, 1fr));
      grid-auto-rows: 2.5rem;
      align-items: start;
      padding: 0.55rem var(--gap) 0.35rem;
      font-size: var(--text-small);
      line-height: 1.2;
    }

    .row :global(b) {
      font-size: var(--text);
    }

    .label {
      display: block;
      overflow: hidden;
      text-overflow: ellipsis;
    }
  }
</style>
