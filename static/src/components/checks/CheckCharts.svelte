<!--
  These charts show a check's response time from each location, and the phases of a request (such as
  DNS lookup, connect and TLS) from one selected location.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { CHECK } from '../../lib/alerts/kinds';
  import type { Chart } from '../../lib/charts/charts';
  import { Navigation } from '../../lib/charts/navigation.svelte';
  import { readPalette } from '../../lib/charts/palette';
  import { columnsFor } from '../../lib/charts/plot.svelte';
  import { DEFAULT_RANGE, HOUR_MS, reaching, type TimeRange } from '../../lib/charts/range';
  import { Timeline } from '../../lib/charts/timeline.svelte';
  import { drawnLocations } from '../../lib/checks/checks';
  import { clock } from '../../lib/clock.svelte';
  import { HostLine, type SharedChartState } from '../../lib/compare/line.svelte';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { MAX_PICKED } from '../../lib/fleet/picked';
  import type { Outage } from '../../lib/generated';
  import { connection } from '../../lib/live/connection.svelte';
  import { DEFAULT_INTERVAL_MS } from '../../lib/live/rows';
  import { HEADINGS, ONE } from '../../lib/messages/checks';
  import { describeHistoryError } from '../../lib/messages/host-page';
  import { columnName } from '../../lib/messages/metrics';
  import { route } from '../../lib/route.svelte';
  import { theme } from '../../lib/theme.svelte';
  import HistoryChart from '../charts/HistoryChart.svelte';
  import RangeBar from '../charts/RangeBar.svelte';
  import CompareChart from '../compare/CompareChart.svelte';
  import HistoryNotice from '../HistoryNotice.svelte';

  interface Props {
    name: string;
    /** The hosts that run the check. There must be at least one. */
    locations: readonly string[];
    /** Whether to offer the chart of phases. A ping has no phases. */
    hasPhases: boolean;
    /** The time range to start with and to reset to, instead of the default. */
    home?: TimeRange | undefined;
    /** The outages to mark, newest first. */
    outages?: readonly Outage[] | undefined;
  }
  const { name, locations, hasPhases, home, outages }: Props = $props();

  const PHASES = ['lookup', 'connect', 'tls', 'answer', 'transfer'];

  const timeline = new Timeline();
  const isLoaded = $derived(outages !== undefined);
  /** The range that shows the newest outage of the last day. It is chosen once, so that it stays. */
  const recent = $derived.by(() => {
    const [outage, nowMs] = untrack(() => [outages?.[0], clock.serverNowMs] as const);
    if (!isLoaded || !outage || nowMs - (outage.until_ms ?? nowMs) > 24 * HOUR_MS) return undefined;
    const range = reaching(nowMs - outage.from_ms);
    return range === DEFAULT_RANGE ? undefined : range;
  });
  const marks = $derived(
    (outages ?? []).map(({ from_ms, until_ms }) => ({
      kind: 'failed' as const,
      since_ms: from_ms,
      ...(until_ms !== undefined && { cleared_ms: until_ms }),
    })),
  );
  const navigation = new Navigation(
    () => clock.serverNowMs,
    () => home ?? recent,
  );
  let width = $state(0);
  let showsPhases = $state(route.query.place !== undefined);

  const palette = $derived(readPalette(theme.forCanvas));
  const hasHistory = $derived(connection.history?.state !== 'off');
  const metric = $derived({ id: `${CHECK}:${name}:duration`, name: ONE.charts });
  const shared: SharedChartState = {
    timeline,
    navigation,
    unit: 'ms',
    get metric() {
      return metric;
    },
    get columns() {
      return width && columnsFor(width);
    },
    get hasHistory() {
      return hasHistory;
    },
  };

  const location = $derived(
    locations.find((one) => one === route.query.place) ?? locations[0] ?? '',
  );
  /**
   * The locations are joined into a string, so that a new response with the same locations does not
   * trigger an update.
   */
  const names = $derived(drawnLocations(locations, location, MAX_PICKED).join());
  const hosts = $derived(names.split(','));

  // Reuse each location's line when other locations are added or removed. A new line would lose the
  // live samples, of which there is no other copy when history is off.
  let kept: HostLine[] = [];
  const lines = $derived(
    (kept = hosts.map(
      (host) => kept.find((line) => line.host === host) ?? new HostLine(host, shared),
    )),
  );
  const chosen = $derived(lines.find(({ host }) => host === location));
  const chart: Chart = $derived({
    id: 'phases',
    heading: ONE.phases(hostTitle(location)),
    topic: 'lists',
    unit: 'plain',
    symbol: 'ms',
    lines: PHASES.map((phase) => ({
      name: columnName(phase),
      parts: [`${CHECK}:${name}:${phase}`],
    })),
  });

  const historyError = $derived(
    hasHistory
      ? [...timeline.historyErrors.values()].find((one) => one.kind !== 'unknown')
      : ({ kind: 'off', message: '' } as const),
  );

  $effect(() => {
    connection.subscribe({ rows: [], detail: hosts });
  });

  function reload() {
    timeline.reload();
    chosen?.timeline.reload();
  }
</script>

<div class="stack" bind:clientWidth={width}>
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
  <CompareChart {lines} {shared} {marks} isSmall><RangeBar {navigation} /></CompareChart>
  {#if locations.length > lines.length}<small>
      {ONE.onlySome(lines.length, locations.length)}
    </small>{/if}

  {#if hasPhases && chosen}
    <details bind:open={showsPhases}>
      <summary>{ONE.byPhase}</summary>
      {#if locations.length > 1}
        <select
          aria-label={HEADINGS.location}
          value={location}
          onchange={({ currentTarget }) => {
            route.change({ place: currentTarget.value }, 'replace');
          }}
        >
          {#each locations as host (host)}<option value={host}>{hostTitle(host)}</option>{/each}
        </select>
      {/if}
      {#each showsPhases ? [chosen] : [] as line (line)}
        <HistoryChart
          {chart}
          host={line.host}
          timeline={line.timeline}
          {navigation}
          hostNowMs={() => clock.serverNowMs}
          intervalMs={DEFAULT_INTERVAL_MS}
          maxGapMs={Infinity}
          levelThresholds={[]}
          {palette}
          {hasHistory}
          alerts={[]}
        />
      {/each}
    </details>
  {/if}
</div>

<style>
  details > :global(:not(summary)) {
    margin-top: var(--gap-small);
  }
</style>
