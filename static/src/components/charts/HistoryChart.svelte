<!--
  This card shows one chart of a host's metrics over time, with alert marks, thresholds and a
  legend. It loads the chart's history, and joins it with the live samples.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { alertsOfChart } from '../../lib/alerts/marks';
  import { resourcesOf, type Chart } from '../../lib/charts/charts';
  import { firstTimeMs, nearest, peakMs, summarised } from '../../lib/charts/chart-data';
  import { exportRequests } from '../../lib/charts/export';
  import type { HistoryResponse } from '../../lib/charts/history';
  import { HistoryLoader } from '../../lib/charts/history-loader.svelte';
  import type { Navigation } from '../../lib/charts/navigation.svelte';
  import type { ChartPalette } from '../../lib/charts/palette';
  import { columnsFor } from '../../lib/charts/plot.svelte';
  import type { Picture } from '../../lib/charts/plot-options';
  import { isIn, rangeKey } from '../../lib/charts/range';
  import { isAcross, linesByConcern, thresholdLines } from '../../lib/charts/thresholds';
  import type { Timeline } from '../../lib/charts/timeline.svelte';
  import * as times from '../../lib/charts/times';
  import { legendFormat } from '../../lib/charts/units';
  import { hoursIn, usualPath, type Usual } from '../../lib/charts/usual';
  import type { CsvFile } from '../../lib/csv';
  import * as format from '../../lib/format';
  import type { AlertEntry, ResourceThresholds, RuleText } from '../../lib/generated';
  import { linesOfStack } from '../../lib/lists/stacks';
  import { Loader } from '../../lib/loader.svelte';
  import * as messages from '../../lib/messages/host-page';
  import { printing } from '../../lib/printing.svelte';
  import { apiUrl, request } from '../../lib/request';
  import { openThresholdForm } from '../../lib/thresholds/open';
  import { metricsOfSeries } from '../../lib/thresholds/target';
  import { visitor } from '../../lib/visitor.svelte';
  import ChartMarks from './ChartMarks.svelte';
  import ChartMenu from './ChartMenu.svelte';
  import ChartTable from './ChartTable.svelte';
  import ChartThresholds from './ChartThresholds.svelte';
  import Plot from './Plot.svelte';

  interface Props {
    chart: Chart;
    host: string;
    timeline: Timeline;
    navigation: Navigation;
    /** Returns the latest time for which history can exist, by the host's clock. */
    hostNowMs: () => number;
    intervalMs: number;
    /** The line has a gap where live samples are further apart than this. */
    maxGapMs: number;
    levelThresholds: readonly ResourceThresholds[];
    palette: ChartPalette;
    hasHistory: boolean;
    /** All alerts of the host. */
    alerts: readonly AlertEntry[];
    /** The host's alert rules, whose thresholds are drawn. */
    rules?: readonly RuleText[];
    cores?: number | undefined;
    /** Called when a click, a tap or Enter selects a moment. */
    pin?: (atMs: number) => void;
  }
  const {
    chart: outline,
    host,
    timeline,
    navigation,
    hostNowMs,
    intervalMs,
    maxGapMs,
    levelThresholds,
    palette,
    hasHistory,
    alerts,
    rules = [],
    cores,
    pin,
  }: Props = $props();

  const loader = untrack(() => new HistoryLoader(timeline, outline.id));
  let width = $state(0);
  let isBroken = $state(false);
  let showsStatistics = $state(false);

  const { response, isPending } = $derived(loader);
  const range = $derived(navigation.range);
  const span = $derived(navigation.span);
  const points = $derived(width === 0 ? 0 : navigation.pointsFor(columnsFor(width)));
  const resources = $derived(resourcesOf(outline));
  const pattern = $derived(outline.stack?.pattern);
  const stacked = $derived(
    pattern !== undefined && range.kind === 'last' ? timeline.sparseTails.get(pattern) : undefined,
  );
  const stackLines = $derived(
    pattern === undefined ? undefined : linesOfStack(pattern, response, stacked ?? []),
  );
  const chart = $derived(stackLines ? { ...outline, lines: stackLines } : outline);
  /** Changes whenever history must be reloaded. A live range that merely advances keeps its key. */
  const historyKey = $derived(
    hasHistory && points > 0
      ? [timeline.generation, rangeKey(range), points, ...resources].join(' ')
      : undefined,
  );

  const data = $derived.by(() => {
    if (pattern !== undefined && stackLines !== undefined) {
      const lines = stackLines.map((line) => line.parts);
      return timeline.dataOfStack(pattern, lines, response, stacked ?? []);
    }
    const lines = chart.lines.map((line) => line.parts);
    return timeline.dataOf(lines, response, range.kind === 'last', maxGapMs);
  });
  /** The usual range is requested only after the lines have loaded, because they matter more. */
  const usualRangePath = $derived(
    response === undefined || chart.stack ? undefined : (usualPath(host, chart, span) ?? undefined),
  );
  // The chart is usable without the band of the usual range, so errors are not shown or retried.
  const band = new Loader<Usual>(() => usualRangePath, {
    read: (path, signal) =>
      timeline.semaphore.run(
        signal,
        () => request(apiUrl(path), { signal }, fetch) as Promise<Usual>,
      ),
    isTemporary: () => false,
  });
  const usual = $derived(usualRangePath ? hoursIn(band.latest?.hours ?? [], span) : []);
  const isRaw = $derived(response?.tier === 'raw' && response.stepMs <= intervalMs);
  const summaries = $derived(chart.lines.map((_, i) => summarised(data, i, span)));
  /** In a stacked chart, an item that no longer exists has no latest value. */
  const areGone = $derived(
    data.lines.map(({ average }) => chart.stack !== undefined && average.at(-1) === null),
  );
  const isEmpty = $derived(summaries.every((summary) => summary === null));
  const marked = $derived(
    alertsOfChart(alerts, chart.stack ? [chart.stack.partOf] : resources, span),
  );
  const order = $derived(linesByConcern(outline, data, alerts));
  const thresholds = $derived(
    thresholdLines(
      outline,
      { rules, levelThresholds, cores, duplicates: timeline.duplicates },
      order,
    ),
  );
  const pinnedMs = $derived.by(() => {
    const atMs = navigation.pinnedMs;
    return atMs !== undefined && isIn(span, atMs) ? atMs : undefined;
  });
  const picture: Picture = $derived({
    chart,
    data,
    span,
    thresholds: thresholds.filter((threshold) => isAcross(threshold, summaries)),
    palette,
    alerts: marked,
    usual,
    pinnedMs,
  });

  const cursorMs = $derived(timeline.cursorMs ?? pinnedMs);
  const cursorColumn = $derived(cursorMs === undefined ? -1 : nearest(data.timesMs, cursorMs));
  const cursorColumnMs = $derived(data.timesMs[cursorColumn]);
  const write = $derived(legendFormat(chart, summaries));
  const atCursor = $derived(
    cursorMs === undefined
      ? undefined
      : data.lines.map(({ average }) => write(average[cursorColumn])),
  );

  const editable = $derived(
    pattern === undefined ? order.flatMap((line) => chart.lines[line]?.parts ?? []) : [pattern],
  );
  const metrics = $derived([...new Set(editable.flatMap(metricsOfSeries))]);
  const change = $derived(
    rules.length > 0 && metrics.length > 0 && visitor.may('operator') ? editThreshold : undefined,
  );

  function editThreshold(first = metrics[0] ?? '') {
    const all = [first, ...metrics.filter((one) => one !== first)];
    void openThresholdForm({ metrics: all, scope: { kind: 'host', host } });
  }

  const usualNote = $derived(
    usual.length > 0
      ? messages.usualBand(chart.lines.length > 1 ? chart.lines[0]?.name : undefined)
      : undefined,
  );
  const notes = $derived(
    [
      response && messages.resolution(response.stepMs, isRaw, chart.stack !== undefined),
      usualNote,
      chart.lines.some(({ parts, isOthers }) => parts.length > 1 && !isOthers) &&
        messages.SUMMARY.sumNote,
      matchMedia('(pointer: coarse)').matches ? messages.TOUCH_HELP : messages.CHART_HELP,
    ].filter((note) => typeof note === 'string'),
  );

  $effect(() => {
    for (const series of resources) timeline.recordSeries(series);
    if (pattern !== undefined) timeline.recordStack(pattern);
  });

  loader.start(
    () => historyKey,
    () => {
      const { fromMs } = navigation.wholeSpan;
      // The span's end is rounded up and may be in the future, so limit it to the current time.
      const toMs = Math.max(fromMs + 1, Math.min(span.toMs, hostNowMs()));
      return { host, resources, stack: pattern, fromMs, toMs, points };
    },
    () => rangeKey(range),
  );

  $effect(() => (loader.isLoading ? navigation.beginLoading() : undefined));

  $effect(() => {
    if (hasHistory && response === undefined) return;
    // On a new host, the charts begin at the earliest time that any of them reports. Include the
    // alerts' start times, so that a period in which the host was offline stays visible although it
    // has no samples.
    navigation.reportFirstTime(
      Math.min(firstTimeMs(data), ...alerts.map(({ since_ms }) => since_ms)),
    );
  });

  $effect(() => {
    if (response) timeline.resolution = response;
  });

  function pinPeak() {
    pin?.(peakMs(data, span, chart.stack !== undefined));
  }

  function file(history: HistoryResponse): CsvFile {
    // The "others" line of a stacked chart is a computed sum, so it cannot be exported.
    const stored = [...history.series.keys()].filter((name) => name !== pattern);
    return {
      name: `${host} ${chart.heading}`,
      requests: exportRequests(host, stored, span, history),
    };
  }
</script>

<figure class="card stack" data-chart={chart.id} data-step={response?.stepMs} aria-busy={isPending}>
  <figcaption>
    <h3>{chart.heading}</h3>
    <small>
      {#if cursorColumnMs !== undefined}
        {format.recentTime(cursorColumnMs, Date.now())} ({times.utcClock(cursorColumnMs)})
      {:else if usualNote}
        <span class="usual" title={usualNote}>{messages.USUAL}</span>
      {/if}
    </small>
    <ChartMenu
      {chart}
      {host}
      {range}
      {thresholds}
      {levelThresholds}
      {cores}
      {change}
      pinPeak={pin && !isEmpty ? pinPeak : undefined}
      file={response && (() => file(response))}
      {notes}
      bind:showsStatistics
    />
  </figcaption>

  <div class="frame">
    <Plot
      {picture}
      {navigation}
      cursorMs={timeline.cursorMs}
      setCursor={(atMs: number | undefined) => (timeline.cursorMs = atMs)}
      valuesAtCursor={atCursor}
      help={messages.CHART_HELP}
      {pin}
      failed={() => (isBroken = true)}
      bind:width
    />
    <ChartMarks {chart} alerts={marked} {span} nowMs={hostNowMs()} {width} {navigation} />
    {#if isBroken}
      <p class="over soft">{messages.DRAWING_FAILED}</p>
    {:else if isPending || isEmpty}
      <p class="over soft">{loader.isLoading ? messages.LOADING : messages.NOTHING_IN_RANGE}</p>
    {/if}
  </div>

  <div class="cluster legend">
    {#if !isEmpty}
      <ChartTable
        {chart}
        {summaries}
        {areGone}
        {atCursor}
        {alerts}
        {isPending}
        isExpanded={showsStatistics || printing.isActive}
      />
    {/if}
    <ChartThresholds {chart} {thresholds} {change} />
  </div>
</figure>

<style>
  figure {
    --plot-height: clamp(11rem, 26vh, 20rem);

    gap: 0.25rem;
    padding-block: var(--gap-small);
    scroll-margin-block: var(--gap) var(--covered, var(--gap));
    break-inside: avoid;
  }

  h3 {
    font-size: var(--text);
  }

  figcaption {
    display: flex;
    gap: var(--gap-small);
    align-items: center;
    margin-right: -0.4rem;
  }

  /* The time never wraps, because a second line would move the chart under the pointer. */
  small {
    flex: 1 1 0;
    overflow: hidden;
    text-align: right;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .usual::before {
    display: inline-block;
    width: 0.8em;
    height: 0.8em;
    margin-right: 0.35rem;
    content: '';
    background: repeating-linear-gradient(135deg, var(--line-strong) 0 1px, transparent 1px 3px);
  }

  /* The plot has its own margins for labels, so it reaches into the card's padding. */
  .frame {
    position: relative;
    margin-inline: -0.6rem calc(-1 * var(--padding));
  }

  .legend {
    gap: 0 var(--gap);
    min-height: 1.5rem;
  }

  .over {
    position: absolute;
    inset: 0 0 1.5rem 1.5rem;
    display: grid;
    place-content: center;
    pointer-events: none;
  }

  @media print {
    figure {
      --plot-height: 170px;
    }
  }
</style>
