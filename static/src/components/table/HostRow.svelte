<!-- This component shows one host in the host table, as a row or, on a phone, as a card. -->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { alertLevelOf } from '../../lib/alerts/colour';
  import { clock } from '../../lib/clock.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { levelOfNumber } from '../../lib/fleet/levels';
  import { STATUS_NAMES } from '../../lib/messages/common';
  import * as messages from '../../lib/messages/table';
  import { cellText, isBackFilling, soonestFull, type ValueColumn } from '../../lib/table/cells';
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
  import HostBadge from '../HostBadge.svelte';
  import UsageLevel from '../UsageLevel.svelte';
  import HostName from './HostName.svelte';
  import HostProblemLine from './HostProblemLine.svelte';
  import LabelValue from './LabelValue.svelte';
  import RowMenu from './RowMenu.svelte';
  import Sparkline from './Sparkline.svelte';
  import UsageCell from './UsageCell.svelte';

  interface Props {
    /** Index of the host in the store. */
    index: number;
    /** Position in the whole list, from 0. */
    position: number;
    id: string;
    columns: readonly (HostColumn | LabelColumn)[];
    /** Whether labels without a column of their own are shown beside the host's name. */
    hasLabels: boolean;
    /** Whether the table shows the headings of its columns. */
    hasHeadings: boolean;
    /** The hosts that are picked for a comparison. */
    picked: readonly string[];
    rows: LiveRows;
    isSelected: boolean;
    /** Returns those problems of a host that have not raised an alert. */
    unalerted: (host: string) => string[];
  }
  const {
    index,
    position,
    id,
    columns,
    hasLabels,
    hasHeadings,
    picked,
    rows,
    isSelected,
    unalerted,
  }: Props = $props();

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
    // Forecasts and the values of an added metric column arrive separately from the samples. Read
    // `fleet.version`, so that the text is updated when they do.
    if ((column === 'full' || isMetricColumn(column)) && fleet.version === 0) return '';
    return cellText(live.store, index, column, column === 'age' ? clock.serverNowMs : NaN);
  }

  function titleOf(column: ValueColumn): string | undefined {
    if (column === 'uptime' && info.booted_ms !== undefined)
      return messages.upSince(info.booted_ms);
    if (column === 'full') return soonestFull(live.store, index)?.mount_point;
    if (column === 'usage') return messages.usageCauses(live.store, index);
    return column === 'age' ? messages.sampleTimes(live.store.columns, index) : undefined;
  }
</script>

{#snippet value(column: ValueColumn, text: string)}
  {#if text === ''}
    <span class="soft" aria-hidden="true">–</span><span class="unseen">
      {column === 'full' ? messages.NO_FORECAST : messages.NOT_SENT}
    </span>
  {:else if isLabelColumn(column)}
    <LabelValue name={labelOf(column)} value={text} />
  {:else if column === 'usage'}
    <UsageLevel {level} />
  {:else}
    {const series = $derived(isMetricColumn(column) ? metricOf(column) : SERIES[column])}
    {const alertLevel = $derived(series === undefined ? undefined : alertLevelOf(raised, series))}
    {#snippet figure()}
      <span class="figure" data-alert-level={alertLevel}>{text}</span>
      {#if alertLevel}
        <span class="unseen">{STATUS_NAMES[alertLevel === 'HIGH' ? 'critical' : 'warning']}</span>
      {/if}
    {/snippet}
    {#if series && isUsage(column)}
      {const percentage = $derived(live.store.columns[column][index] ?? NaN)}
      {const level = $derived(levelOfNumber(live.store.columns[`${column}Level`][index]))}
      <UsageCell {info} {series} {percentage} {level} {alertLevel} children={figure} />
    {:else}
      {@render figure()}
    {/if}
  {/if}
{/snippet}

<div
  {id}
  class={[
    'row',
    { stale: freshness !== 'fresh' || !live.canDetectLateness || status === 'paused' },
  ]}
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
      <div role="gridcell" data-cell="level">
        <HostBadge host={info.host} {status} />
        {#if live.canDetectLateness && isBackFilling(info.late_ms, clock.serverNowMs)}
          <small class="not-on-phone" title={messages.backFilling(info.late_samples)}>
            {messages.BACK_FILLING}
          </small>
        {/if}
      </div>
      <HostProblemLine host={info.host} {problems} />
    {:else if column === 'chart'}
      <div role="gridcell" class="chart" data-cell="chart">
        <Sparkline {index} tick={live.tick} />
      </div>
    {:else}
      <div
        role="gridcell"
        class={['value', { number: isNumber(column) }]}
        data-cell={column}
        title={titleOf(column)}
      >
        <!--
          Each cell repeats its heading, because screen readers do not get it from the column.
        -->
        <small class={['label', { unseen: hasHeadings }]}>{messages.heading(column)}</small>
        {@render value(column, textOf(column))}
      </div>
    {/if}
  {/each}
  <RowMenu host={info.host} {isSelected} />
</div>

<style>
  .row {
    display: grid;
    grid-template: calc(var(--line-height) - 1px) / var(--template);
    column-gap: var(--column-gap);
    align-items: center;
    padding-inline: var(--padding);
    /* Containment lets the browser lay out and paint each row independently. */
    contain: content;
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

  [data-cell='level'] {
    display: grid;
    justify-items: start;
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

  .stale :global(.track) {
    opacity: 0.5;
  }

  .stale:not([data-status='offline']) :global(.badge),
  .stale :is(.chart, .value) {
    filter: grayscale(1);
  }

  @media (width > 40rem) {
    .number {
      text-align: right;
    }

    [data-cell^='label:'] {
      display: flex;
    }
  }

  /* The name, the status and the menu share the first line, whatever the width of the metrics. */
  @media (width <= 40rem) {
    .row > :global([data-cell='menu']) {
      position: absolute;
      inset: 0 0.3rem auto auto;
    }

    [data-cell='level'] {
      position: absolute;
      inset: 0.15rem 4.2rem auto auto;
    }

    .row > :global([data-cell='problems']) {
      margin-block: 0.1rem 0.3rem;
    }

    .row {
      grid-template: 1.65rem / repeat(3, minmax(0, 1fr));
      column-gap: var(--gap);
      align-items: start;
      min-height: var(--line-height);
      padding: 0 var(--gap) 0.3rem;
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
