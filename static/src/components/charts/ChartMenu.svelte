<!--
  The menu of a chart edits its thresholds, shows the processes at its peak and its statistics,
  compares hosts, downloads its data as CSV, and explains how the chart is drawn.
-->
<script lang="ts">
  import { resourcesOf, type Chart } from '../../lib/charts/charts';
  import { rangeQuery, type TimeRange } from '../../lib/charts/range';
  import type { ThresholdLine } from '../../lib/charts/thresholds';
  import type { CsvFile } from '../../lib/csv';
  import type { ResourceThresholds } from '../../lib/generated';
  import { CSV } from '../../lib/messages/common';
  import * as messages from '../../lib/messages/host-page';
  import { link } from '../../lib/route.svelte';
  import Menu from '../../ui/Menu.svelte';
  import CsvButton from '../CsvButton.svelte';

  interface Props {
    chart: Chart;
    host: string;
    range: TimeRange;
    thresholds: readonly ThresholdLine[];
    levelThresholds: readonly ResourceThresholds[];
    cores: number | undefined;
    /** Opens the threshold form. It is `undefined` if the visitor may not edit thresholds. */
    change: ((metric?: string) => void) | undefined;
    /** Pins the moment of the highest value. It is `undefined` if no moment can be pinned. */
    pinPeak: (() => void) | undefined;
    /** Describes the CSV download. It is `undefined` until the history has been loaded. */
    file: (() => CsvFile) | undefined;
    /** Sentences about how the chart is drawn. */
    notes: readonly string[];
    showsStatistics: boolean;
  }
  let {
    chart,
    host,
    range,
    thresholds,
    levelThresholds,
    cores,
    change,
    pinPeak,
    file,
    notes,
    showsStatistics = $bindable(),
  }: Props = $props();

  const series = $derived(resourcesOf(chart));
  const resource = $derived(series.length === 1 && !chart.stack ? series[0] : undefined);

  /**
   * Returns the value at which the series reach the level HIGH, if that is below the threshold.
   */
  function highLevelBelow({ value, isBelow, lines }: ThresholdLine): number | undefined {
    const lineSeries = lines.flatMap((line) => chart.lines[line]?.parts ?? []);
    const highs = levelThresholds
      .filter((one) => lineSeries.includes(one.resource))
      .map(({ high }) => high);
    return !isBelow && Math.min(...highs) < value ? Math.min(...highs) : undefined;
  }
</script>

<Menu label={messages.optionsOf(chart.heading)} class="quiet small">
  {#each thresholds as threshold (`${threshold.isBelow} ${threshold.value}`)}
    {const text = $derived(messages.thresholdLine(chart, threshold, cores))}
    {#if change}
      <button
        type="button"
        title={threshold.text}
        onclick={() => {
          change(threshold.metric);
        }}
      >
        <span>{messages.THRESHOLDS.change}<br /><small>{text}</small></span>
      </button>
    {:else}
      <p title={threshold.text}>{text}</p>
    {/if}
  {:else}
    {#if change}
      <button
        type="button"
        onclick={() => {
          change();
        }}
      >
        {messages.THRESHOLDS.set}
      </button>
    {/if}
  {/each}
  {#if pinPeak}<button type="button" onclick={pinPeak}>{messages.PAST.atPeak}</button>{/if}
  <button type="button" onclick={() => (showsStatistics = !showsStatistics)}>
    {messages.SUMMARY[showsStatistics ? 'hide' : 'show']}
  </button>
  {#if resource !== undefined}
    <a href={link('compare', { ...rangeQuery(range), hosts: host, resource })}>
      {messages.METRIC.compare}
    </a>
  {/if}
  {#if file}<CsvButton what={chart.heading} text={CSV.label(chart.heading)} {file} />{/if}
  <hr />
  <div class="stack">
    {#each new Set(thresholds.map(highLevelBelow)) as high (high)}
      {#if high !== undefined}
        <small data-red>
          <a href={link('settings', { tab: 'limits' })}>{messages.THRESHOLDS.highLevel(high)}</a>
        </small>
      {/if}
    {/each}
    {#each notes as note (note)}<small>{note}</small>{/each}
    {#if resource !== undefined}<small>{messages.METRIC.name} <code>{resource}</code></small>{/if}
  </div>
</Menu>

<style>
  .stack {
    gap: 0.35rem;
    max-width: 20rem;
  }
</style>
