<!--
  This part of an alert's page shows the host's charts and processes while the alert lasted.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { chartsOfAlert } from '../../lib/alerts/diagnosis';
  import { processMetricOf } from '../../lib/alerts/evidence';
  import { latestEpisode } from '../../lib/alerts/recurrence';
  import { gapMs } from '../../lib/charts/live-tail';
  import { Navigation } from '../../lib/charts/navigation.svelte';
  import { readPalette } from '../../lib/charts/palette';
  import type { TimeRange } from '../../lib/charts/range';
  import { Timeline } from '../../lib/charts/timeline.svelte';
  import { LiveLoader } from '../../lib/checks/live-loader.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { clockOffsetOf, sampleIntervalMs } from '../../lib/fleet/detail';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import type { AlertEntry, HostSeries } from '../../lib/generated';
  import type { ProcessMetric } from '../../lib/host-page/busy-samples';
  import { loadCoresOf } from '../../lib/host-page/gauges';
  import { RulesLoader } from '../../lib/host-page/rules-loader.svelte';
  import { connection } from '../../lib/live/connection.svelte';
  import { DEFAULT_INTERVAL_MS } from '../../lib/live/rows';
  import { ALERT } from '../../lib/messages/diagnosis';
  import { describeHistoryError } from '../../lib/messages/host-page';
  import { link } from '../../lib/route.svelte';
  import { theme } from '../../lib/theme.svelte';
  import HistoryChart from '../charts/HistoryChart.svelte';
  import HistoryNotice from '../HistoryNotice.svelte';
  import PastProcesses from '../host-page/PastProcesses.svelte';

  interface Props {
    host: string;
    alert: AlertEntry;
    /** The alert's earlier episodes, which are also marked in the charts. */
    earlier: readonly AlertEntry[];
    /** The time range to start with and to reset to, instead of the default. */
    home: TimeRange | undefined;
  }
  const { host, alert, earlier, home }: Props = $props();

  const detail = $derived(fleet.detail(host));
  const isLive = $derived(Boolean(detail));
  const hasHistory = $derived(connection.history?.state !== 'off');
  const intervalMs = $derived(sampleIntervalMs(detail) ?? DEFAULT_INTERVAL_MS);
  const maxGapMs = $derived(gapMs(intervalMs, connection.pushIntervalMs));
  const palette = $derived(readPalette(theme.forCanvas));

  const timeline = new Timeline();
  const rules = new RulesLoader(() => (isLive ? host : undefined));
  const navigation = new Navigation(
    () => clock.serverNowMs + clockOffsetOf(detail),
    () => home,
  );
  const stored = new LiveLoader<HostSeries>(
    () => (hasHistory ? `hosts/${encodeURIComponent(host)}/series` : undefined),
    () => timeline.generation,
  );
  let sortedBy: ProcessMetric = $state(
    untrack(() => processMetricOf(alert.resource) ?? 'cpu_percentage'),
  );

  const episodes = $derived([...earlier, latestEpisode(alert)]);
  const charts = $derived(
    chartsOfAlert(alert, timeline.units, detail?.lists ?? [], stored.response?.series ?? []),
  );
  const historyError = $derived(
    hasHistory ? [...timeline.historyErrors.values()][0] : ({ kind: 'off', message: '' } as const),
  );

  $effect(() => {
    if (!detail) return;
    untrack(() => {
      timeline.receive(detail, maxGapMs);
    });
  });

  function reload() {
    timeline.reload();
  }

  function onkeydown({ key, defaultPrevented }: KeyboardEvent) {
    if (key !== 'Escape' || defaultPrevented) return;
    // While a dialog or a menu is open, Escape closes that instead.
    if (document.querySelector('dialog[open], :popover-open')) return;
    if (navigation.pinnedMs === undefined) navigation.reset();
    else navigation.pin(undefined);
  }
</script>

<svelte:window {onkeydown} />

{#if historyError}
  <HistoryNotice
    message={describeHistoryError(
      historyError.kind,
      historyError.message,
      navigation.range.kind === 'last',
    )}
    retry={historyError.kind === 'failed' ? reload : undefined}
  />
{/if}
{#if isLive || stored.response}
  <div>
    {#each charts as chart (chart.id)}
      <HistoryChart
        {chart}
        {host}
        {timeline}
        {navigation}
        hostNowMs={() => navigation.nowMs}
        {intervalMs}
        {maxGapMs}
        levelThresholds={detail?.thresholds ?? []}
        {palette}
        {hasHistory}
        alerts={episodes}
        rules={rules.rules}
        cores={detail ? loadCoresOf(detail) : undefined}
        pin={(atMs: number) => {
          navigation.pin(atMs);
        }}
      />
    {/each}
    <PastProcesses
      {host}
      {timeline}
      at={navigation.pinnedMs ?? alert}
      alerts={episodes}
      newestMs={detail?.analysis.timestamp_ms ?? navigation.nowMs}
      span={navigation.wholeSpan}
      {hasHistory}
      bind:sortedBy
    />
  </div>
  {#if navigation.canReset || navigation.pinnedMs !== undefined}
    <a href={link({ alert: alert.id })}>{ALERT.backToAlert}</a>
  {/if}
{/if}

<style>
  div {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 26rem), 1fr));
    gap: var(--gap);
  }
</style>
