<!--
  This section of a host's page draws a grid of charts. It also shows notices about history, the
  changes within a custom time range, and the processes at the pinned moment.
-->
<script lang="ts">
  import { tick, untrack, type Snippet } from 'svelte';
  import type { Episodes } from '../../lib/alerts/episodes.svelte';
  import { processMetricOf } from '../../lib/alerts/evidence';
  import { resourcesOf, type Chart } from '../../lib/charts/charts';
  import type { Navigation } from '../../lib/charts/navigation.svelte';
  import { readPalette } from '../../lib/charts/palette';
  import { rangeKey } from '../../lib/charts/range';
  import { chartOfResource } from '../../lib/charts/thresholds';
  import type { Timeline } from '../../lib/charts/timeline.svelte';
  import type { Detail } from '../../lib/fleet/detail';
  import type { RuleText } from '../../lib/generated';
  import type { ProcessMetric } from '../../lib/host-page/busy-samples';
  import { loadCoresOf } from '../../lib/host-page/gauges';
  import { connection } from '../../lib/live/connection.svelte';
  import * as alertMessages from '../../lib/messages/alerts';
  import * as messages from '../../lib/messages/host-page';
  import { failure } from '../../lib/messages/settings';
  import { route } from '../../lib/route.svelte';
  import { theme } from '../../lib/theme.svelte';
  import HistoryChart from '../charts/HistoryChart.svelte';
  import HistoryNotice from '../HistoryNotice.svelte';
  import PastProcesses from './PastProcesses.svelte';
  import WhatChanged from './WhatChanged.svelte';

  interface Props {
    host: string;
    /** The host's live data, or `null` for a host that exists only in history. */
    detail: Detail | null;
    charts: readonly Chart[];
    /** The charts of individual network interfaces, which are drawn only when expanded. */
    interfaceCharts: readonly Chart[];
    timeline: Timeline;
    navigation: Navigation;
    episodes: Episodes;
    rules: readonly RuleText[];
    intervalMs: number;
    /** A line has a gap where live samples are further apart than this. */
    maxGapMs: number;
    isFresh: boolean;
    hasHistory: boolean;
    /** Cards that follow the charts in their grid. */
    children: Snippet;
  }
  const {
    host,
    detail,
    charts,
    interfaceCharts,
    timeline,
    navigation,
    episodes,
    rules,
    intervalMs,
    maxGapMs,
    isFresh,
    hasHistory,
    children,
  }: Props = $props();

  let section: HTMLElement;
  let showsInterfaces = $state(false);
  /**
   * Whether the chart in which a moment was pinned is in the right half of the window. The panel of
   * processes is then shown on the left, so that it does not cover that chart.
   */
  let isPinnedAtRight = $state(false);

  /** The order of processes that the user chose, by their table or by the chart that was pinned. */
  let chosenOrder: ProcessMetric | undefined = $state();

  const order = $derived(chosenOrder ?? processMetricOf(route.query.resource) ?? 'cpu_percentage');
  const palette = $derived(readPalette(theme.forCanvas));
  const historyError = $derived([...timeline.historyErrors.values()][0]);
  const notice = $derived.by(() => {
    const isLive = navigation.range.kind === 'last';
    if (!hasHistory) return messages.describeHistoryError('off', '', isLive);
    if (historyError)
      return messages.describeHistoryError(historyError.kind, historyError.message, isLive);
    if (connection.isReceiving && connection.history?.state === 'lagging')
      return messages.historyLagging(connection.history.reason);
    return undefined;
  });

  // The alerts are reloaded when this key changes. A live range that merely advances needs no new
  // request: new alerts arrive over the WebSocket, and `activeKey` changes when an alert is
  // cleared.
  const episodesKey = $derived(
    [rangeKey(navigation.range), timeline.generation, episodes.activeKey].join(' '),
  );
  $effect(() => {
    // The key is never empty. It is read so that this reruns when it changes.
    if (episodesKey === '') return;
    untrack(() => {
      const { fromMs, toMs } = navigation.wholeSpan;
      episodes.read({ from: Math.floor(fromMs), to: Math.ceil(toMs) });
    });
  });

  // Reload after a reconnection, because the samples that were missed are in history.
  let wasDisconnected = false;
  $effect(() => {
    const { isOpen } = connection;
    if (isOpen && wasDisconnected) untrack(reload);
    wasDisconnected = !isOpen;
  });

  // Scroll to the chart that a link names. After a link or a typed time has pinned a moment, scroll
  // to that chart or else the first one. Each link or time scrolls only once.
  const soughtId = $derived(
    route.query.resource && chartOfResource(charts, route.query.resource)?.id,
  );
  $effect(() => {
    if (soughtId) void reveal(soughtId);
  });
  $effect(() => {
    if (navigation.soughtMs !== undefined) void untrack(() => reveal(soughtId ?? charts[0]?.id));
  });

  async function reveal(id = '', part = '') {
    const within = section;
    await tick();
    const chart = within.querySelector(`[data-chart="${CSS.escape(id)}"] ${part}`);
    chart?.scrollIntoView({ block: 'nearest' });
    const { left = 0, right = 0 } = chart?.getBoundingClientRect() ?? {};
    isPinnedAtRight = left + right > innerWidth;
  }

  function reload() {
    timeline.reload();
  }

  function unpin() {
    timeline.cursorMs = undefined;
    navigation.pin(undefined);
  }

  /**
   * Returns the latest time for which history can exist. If history has samples that are later than
   * the newest live sample, the host's clock was set back, and they must not be drawn.
   */
  function hostNowMs(): number {
    const newest = isFresh ? timeline.tail.at(-1) : undefined;
    return newest === undefined ? navigation.nowMs : newest.timestampMs + 1;
  }

  function onkeydown(event: KeyboardEvent) {
    if (event.key !== 'Escape' || event.defaultPrevented) return;
    // While a dialog or a menu is open, Escape closes that instead.
    if (document.querySelector('dialog[open], :popover-open')) return;
    if (navigation.pinnedMs !== undefined) {
      unpin();
    } else if (!(event.target instanceof HTMLInputElement)) {
      if (!navigation.canReset) timeline.cursorMs = undefined;
      navigation.reset();
    }
  }
</script>

<svelte:window {onkeydown} />

{#snippet draw(list: readonly Chart[])}
  {#each list as chart (chart.id)}
    <HistoryChart
      {chart}
      {host}
      {timeline}
      {navigation}
      {hostNowMs}
      {intervalMs}
      {maxGapMs}
      levelThresholds={detail?.thresholds ?? []}
      {palette}
      {hasHistory}
      alerts={episodes.all}
      {rules}
      cores={detail ? loadCoresOf(detail) : undefined}
      pin={(atMs: number) => {
        navigation.pin(atMs);
        chosenOrder = processMetricOf(chart.stack?.partOf ?? resourcesOf(chart)[0]) ?? chosenOrder;
        // On a narrow screen, the panel of processes may now cover the chart.
        void reveal(chart.id, '[data-plot]');
      }}
    />
  {/each}
{/snippet}

<section class="stack" aria-label={messages.CHARTS} bind:this={section}>
  {#if notice}
    <HistoryNotice message={notice} retry={historyError?.kind === 'failed' ? reload : undefined} />
  {/if}
  {#if episodes.problem}
    <HistoryNotice
      message={`${alertMessages.NO_MARKS} ${failure(episodes.problem)}`}
      retry={reload}
    />
  {/if}
  {#if episodes.hasMore}<p class="soft">{alertMessages.OLDER_MARKS}</p>{/if}
  <div class="charts">{@render draw(charts)}{@render children()}</div>
  {#if interfaceCharts.length > 0}
    <details bind:open={showsInterfaces}>
      <summary>{messages.EACH_INTERFACE(interfaceCharts.length)}</summary>
      {#if showsInterfaces}<div class="charts">{@render draw(interfaceCharts)}</div>{/if}
    </details>
  {/if}
  {#if hasHistory && navigation.range.kind === 'between'}
    <WhatChanged {host} span={navigation.range} />
  {/if}
  {#if navigation.pinnedMs !== undefined}
    <div data-pinned class={{ left: isPinnedAtRight }}>
      <PastProcesses
        {host}
        {timeline}
        at={navigation.pinnedMs}
        alerts={episodes.all}
        span={navigation.span}
        {hasHistory}
        {unpin}
        bind:sortedBy={() => order, (metric: ProcessMetric) => (chosenOrder = metric)}
      />
    </div>
  {/if}
</section>

<style>
  .charts {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 26rem), 1fr));
    gap: var(--gap);

    @media print {
      grid-template-columns: 1fr;
    }
  }

  summary + .charts {
    margin-top: var(--gap);
  }

  @media screen {
    [data-pinned] {
      position: fixed;
      inset: auto var(--gutter) calc(var(--bottom-bar, 0px) + var(--gap)) auto;
      z-index: 3;
      width: min(28rem, 45vw);
      max-height: 70dvh;
      overflow: auto;
      overscroll-behavior: contain;
      border-radius: var(--radius);
      outline: 1px solid var(--accent);
      box-shadow: var(--shadow);
    }

    .left {
      left: var(--gutter);
    }
  }

  /*
   * On a narrow screen the processes cover the bottom of the window. Extra padding lets the user
   * scroll all content above them.
   */
  @media screen and (width <= 60rem) {
    [data-pinned] {
      inset-inline: var(--gutter);
      width: auto;
      max-height: 38dvh;
    }

    section:has([data-pinned]) {
      --covered: calc(40dvh + var(--bottom-bar, 0px));
    }

    :global(.host:has([data-pinned])) {
      padding-bottom: 40dvh;
    }
  }
</style>
