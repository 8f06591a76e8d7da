<!-- Draws a host's charts for its children, with the notices of history and the pinned moment. -->
<script lang="ts">
  import { tick, untrack, type Snippet } from 'svelte';
  import type { Episodes } from '../../lib/alerts/episodes.svelte';
  import type { Chart } from '../../lib/charts/charts';
  import type { Navigation } from '../../lib/charts/navigation.svelte';
  import { readPalette } from '../../lib/charts/palette';
  import { rangeKey } from '../../lib/charts/range';
  import { chartOfResource } from '../../lib/charts/thresholds';
  import type { Timeline } from '../../lib/charts/timeline.svelte';
  import type { Detail } from '../../lib/fleet/detail';
  import type { RuleText } from '../../lib/generated';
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
    /** `null` for a host that is known only in history. */
    detail: Detail | null;
    charts: readonly Chart[];
    /** Charts of single interfaces, which are drawn on request. */
    interfaceCharts: readonly Chart[];
    timeline: Timeline;
    navigation: Navigation;
    episodes: Episodes;
    rules: readonly RuleText[];
    intervalMs: number;
    /** Between live samples further apart than this is a gap. */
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
  /** The processes of a pinned moment stand opposite its chart. */
  let isPinnedAtRight = $state(false);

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

  // A range that only moves on needs no new request: new alerts arrive by themselves, and when one is
  // cleared, `activeKey` changes.
  const episodesKey = $derived(
    [rangeKey(navigation.range), timeline.generation, episodes.activeKey].join(' '),
  );
  $effect(() => {
    if (episodesKey === '') return;
    untrack(() => {
      const { fromMs, toMs } = navigation.wholeSpan;
      episodes.read({ from: Math.floor(fromMs), to: Math.ceil(toMs) });
    });
  });

  // Samples from the time without a connection are in history.
  let wasDisconnected = false;
  $effect(() => {
    const { isOpen } = connection;
    if (isOpen && wasDisconnected) untrack(reload);
    wasDisconnected = !isOpen;
  });

  // A link or a typed time brings its chart into sight, once.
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
   * Up to when there can be history. Anything later than the newest live sample is from before the
   * host's clock was set back.
   */
  function hostNowMs(): number {
    const newest = isFresh ? timeline.tail.at(-1) : undefined;
    return newest === undefined ? navigation.nowMs : newest.timestampMs + 1;
  }

  function onkeydown(event: KeyboardEvent) {
    if (event.key !== 'Escape' || event.defaultPrevented) return;
    // There, Escape has its own meaning.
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
        // On a narrow screen the processes may now cover the chart.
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
    <div data-pinned class:left={isPinnedAtRight}>
      <PastProcesses
        {host}
        {timeline}
        atMs={navigation.pinnedMs}
        span={navigation.span}
        {hasHistory}
        {unpin}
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

  /* Here they cover the lower edge of the window, so the page gets room to scroll above them. */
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
