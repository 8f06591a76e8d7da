<!--
  The page of one host shows its problems, gauges and charts, and has tabs for everything else.
-->
<script lang="ts">
  import { untrack, type Snippet } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { Episodes } from '../../lib/alerts/episodes.svelte';
  import { chartsOf, interfaceChartsOf, otherChartsOf, type Chart } from '../../lib/charts/charts';
  import { exportRequests } from '../../lib/charts/export';
  import { HistoryLoader } from '../../lib/charts/history-loader.svelte';
  import { gapMs } from '../../lib/charts/live-tail';
  import { Navigation } from '../../lib/charts/navigation.svelte';
  import { Timeline } from '../../lib/charts/timeline.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { clockOffsetOf, sampleIntervalMs } from '../../lib/fleet/detail';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import type { StoredSeries } from '../../lib/generated';
  import { hasOnlyCpu } from '../../lib/host-page/analysis';
  import { loadForecasts } from '../../lib/fleet/forecasts.svelte';
  import { RulesLoader } from '../../lib/host-page/rules-loader.svelte';
  import { SeriesLoader } from '../../lib/host-page/series-loader.svelte';
  import {
    chartsOn,
    kindOf,
    queryForResource,
    tabOf,
    TOPICS,
    type HostTab,
  } from '../../lib/host-page/tabs';
  import { chartsOfItem, listOf } from '../../lib/lists/item-charts';
  import { splitLists, titleOf } from '../../lib/lists/kinds';
  import { tabLink } from '../../lib/lists/links';
  import { lastDayOf, removedOf } from '../../lib/lists/removed';
  import { stacksOf } from '../../lib/lists/stacks';
  import { connection } from '../../lib/live/connection.svelte';
  import { DEFAULT_INTERVAL_MS } from '../../lib/live/rows';
  import { NO_SERVER } from '../../lib/messages/app';
  import { CSV, forecastsFailed } from '../../lib/messages/common';
  import { skippedValues } from '../../lib/messages/history';
  import * as messages from '../../lib/messages/host-page';
  import { REMOVED } from '../../lib/messages/lists';
  import { metricName } from '../../lib/messages/metrics';
  import { familyUnit, STATE_COLUMN } from '../../lib/metrics';
  import { link, route } from '../../lib/route.svelte';
  import { focusNewView } from '../../lib/view-focus';
  import EmptyState from '../../ui/EmptyState.svelte';
  import Silences from '../alerts/Silences.svelte';
  import RangeBar from '../charts/RangeBar.svelte';
  import CsvButton from '../CsvButton.svelte';
  import HistoryNotice from '../HistoryNotice.svelte';
  import HostActions from '../hosts/HostActions.svelte';
  import FactLists from '../lists/FactLists.svelte';
  import ItemHeader from '../lists/ItemHeader.svelte';
  import ListPanel from '../lists/ListPanel.svelte';
  import RemovedItems from '../lists/RemovedItems.svelte';
  import UptimeReport from '../uptime/UptimeReport.svelte';
  import Gauges from './Gauges.svelte';
  import HostCharts from './HostCharts.svelte';
  import HostHeader from './HostHeader.svelte';
  import HostProblems from './HostProblems.svelte';
  import HostRules from './HostRules.svelte';
  import HostTabs from './HostTabs.svelte';
  import LivePanels from './LivePanels.svelte';
  import LiveProcesses from './LiveProcesses.svelte';

  interface Props {
    host: string;
    /**
     * Whether this is the fleet's only host, in which case its page is the dashboard's first
     * screen.
     */
    isAlone?: boolean;
    /** Further controls for the header. */
    actions?: Snippet | undefined;
  }
  const { host, isAlone = false, actions }: Props = $props();

  /**
   * History can skip values, for example if a sample has too many. The notice about that stays for
   * this long after the last time.
   */
  const SKIPPED_FOR_MS = 3_600_000;

  const detail = $derived(fleet.detail(host));
  const isLive = $derived(Boolean(detail));
  const index = $derived(fleet.membership === 0 ? undefined : fleet.store.indexOf(host));
  const freshness = $derived.by(() => {
    if (!connection.isOpen) return undefined;
    if (alerts.isOffline(host)) return 'offline';
    if (index === undefined || !fleet.canDetectLateness) return undefined;
    return fleet.store.freshness(index, clock.serverNowMs);
  });
  const isFresh = $derived(freshness === 'fresh');
  const intervalMs = $derived(
    sampleIntervalMs(detail) ??
      (index === undefined ? undefined : fleet.store.columns.intervalMs[index]) ??
      DEFAULT_INTERVAL_MS,
  );
  const maxGapMs = $derived(gapMs(intervalMs, connection.pushIntervalMs));
  const hasHistory = $derived(connection.history?.state !== 'off');

  const timeline = new Timeline();
  const episodes = untrack(() => new Episodes(host, timeline.semaphore));
  const rules = new RulesLoader(() => (isLive ? host : undefined));
  const forecastLoader = loadForecasts(() => (isLive ? { host } : undefined));
  const forecasts = $derived(forecastLoader.response?.disks ?? []);

  // If the server has no live data for the host, a minimal history query tells whether it ever
  // existed.
  const probe = new HistoryLoader(timeline, 'probe');
  probe.start(
    () => (detail === null && hasHistory ? String(timeline.generation) : undefined),
    () => ({ host, resources: ['cpu'], fromMs: Date.now() - 60_000, toMs: Date.now(), points: 1 }),
  );
  const exists = $derived(isLive || probe.response !== undefined);
  /** Whether there is no trace of the host. An alert counts as a trace, even without any sample. */
  const isUnknown = $derived(
    detail === null &&
      alerts.countOf(host) === 0 &&
      (!hasHistory || [...timeline.historyErrors.values()][0]?.kind === 'unknown'),
  );

  /** The items that the host reports, in one list for each kind, such as containers or drives. */
  const lists = $derived(detail?.lists ?? []);
  const inHistory = new SeriesLoader(
    () =>
      hasHistory && exists
        ? { host, lists: detail ? lists : undefined, item: route.query.item }
        : undefined,
    // Reload when the number of items changes. A removed item is recognised by its series in
    // history, and the previous response may be too old to have those series.
    () => [timeline.generation, ...lists.map(({ list }) => list.items.length)].join(),
  );
  const stored = $derived(inHistory.series);
  const removed = $derived(isLive ? removedOf(lists, stored) : []);
  const { tabLists, facts } = $derived(splitLists(lists, removed));

  /** The unit of each series that the host sends, or of each stored series if it sends none. */
  const units = $derived.by(() => {
    if (detail || timeline.units.size > 0) return timeline.units;
    // Until the series are known, assume a CPU chart. One chart is enough to show a history error.
    const known: readonly StoredSeries[] = inHistory.response?.series ?? [{ resource: 'cpu' }];
    return new Map(known.map(({ resource, unit }) => [resource, unit ?? familyUnit(resource)]));
  });
  const series = $derived([...units.keys()]);
  const stacks = $derived(stacksOf(lists, stored));
  const seriesCharts = $derived.by(() => {
    const special = chartsOf(series, messages.CHART_NAMES, timeline.duplicates);
    return [...special, ...otherChartsOf(units, special, metricName)];
  });
  /** The stacked charts come right after the CPU and memory charts, which they break down. */
  const charts = $derived(
    seriesCharts.toSpliced(
      seriesCharts.findLastIndex(({ id, topic }) => topic === 'cpu' && id !== 'load') + 1,
      0,
      ...stacks,
    ),
  );

  const named = $derived(tabOf(route.query, charts, isLive));
  const kind = $derived(named === 'lists' ? kindOf(route.query) : undefined);
  const item = $derived(named === 'lists' ? route.query.item : undefined);
  const tabList = $derived(listOf(kind ?? '', tabLists));
  const tab = $derived(kind !== undefined && !tabList && isLive ? 'system' : named);
  const isOn = (wanted: HostTab) => item === undefined && (tab === wanted || tab === 'all');
  const removedItem = $derived(removed.find((one) => `${one.kind}:${one.name}` === item));
  const shownCharts = $derived.by(() => {
    if (item !== undefined) {
      // The item's header already shows its state, so its availability chart comes last.
      const isAvailability = ({ id }: Chart) => Number(id.endsWith(`:${STATE_COLUMN}`));
      return chartsOfItem(item, lists, stored).sort(
        (a, b) => isAvailability(a) - isAvailability(b),
      );
    }
    if (tab !== 'lists') return chartsOn(tab, charts);
    return stacks.filter(({ stack }) => !kind || stack?.pattern.startsWith(`${kind}:`));
  });
  const hasCharts = $derived(exists && shownCharts.length > 0);

  // Samples are stamped by the host's clock, so a range that ends now must use that clock too.
  const clockOffsetMs = $derived(clockOffsetOf(detail));
  const navigation = new Navigation(
    () => clock.serverNowMs + clockOffsetMs,
    () => removedItem && lastDayOf(removedItem),
  );
  const nowMs = $derived(Math.floor(navigation.nowMs / 1_000) * 1_000);
  const skipped = $derived(inHistory.response?.skipped);

  let page: HTMLElement | undefined = $state();

  // An alert's link names only a resource. Add the tab or item that has its chart to the URL.
  $effect(() => {
    const { resource, tab: given } = route.query;
    if (resource === undefined || given !== undefined || charts.length + lists.length === 0) return;
    const query = queryForResource(resource, charts, lists);
    untrack(() => {
      if (query) route.change(query, 'replace');
    });
  });

  $effect(() => {
    connection.subscribe({ rows: [], detail: [host] });
  });

  const hasResponse = $derived(detail !== undefined);
  $effect(() => {
    if (!hasResponse) return;
    untrack(() => {
      navigation.resume(detail ? clock.serverNowMs - detail.received_ms : 0);
    });
  });

  $effect(() => {
    if (!hasResponse || page === undefined) return;
    // If the URL names a resource or a moment, the page scrolls to that chart instead.
    const preventScroll = untrack(() => (route.query.resource ?? route.query.at) !== undefined);
    void focusNewView(page.querySelector('h2'), { preventScroll });
  });

  $effect(() => {
    const newest = detail;
    untrack(() => {
      if (newest) timeline.receive(newest, maxGapMs);
    });
  });
</script>

{#snippet print()}
  <button
    type="button"
    onclick={() => {
      window.print();
    }}
  >
    {messages.MENU.print}
  </button>
{/snippet}

<div class="host stack" bind:this={page}>
  {#if detail === undefined && connection.hasNoServer}
    <EmptyState heading={NO_SERVER.heading} text={messages.NO_SERVER} />
  {:else if detail === undefined}
    <EmptyState {...messages.LOADING_HOST(host)} quiet />
  {:else if isUnknown}
    {const unknown = $derived(messages.UNKNOWN_HOST(host))}
    <EmptyState heading={unknown.heading} text={unknown.text}>
      <a class="button primary" href={link('table')}>{unknown.action}</a>
    </EmptyState>
  {:else}
    <HostHeader {host} {detail} {freshness} hasBackLink={!isAlone}>
      {#if hasCharts}<RangeBar {navigation} hasMoments />{/if}
      {#if tab === 'all'}{@render print()}{/if}
      {@render actions?.()}
      <HostActions {host}>
        {#if isLive}<a href={tabLink({ tab: 'rules' })}>{messages.MENU.rules}</a>{/if}
        <a href={link('alerts', { show: 'history', host })}>{messages.MENU.pastAlerts}</a>
        <hr />
        {#if timeline.resolution}
          {const resolution = $derived(timeline.resolution)}
          <CsvButton
            what={messages.MENU.allMetrics}
            text={CSV.label(messages.MENU.allMetrics)}
            file={() => ({
              name: host,
              requests: exportRequests(host, undefined, navigation.span, resolution),
            })}
          />
        {/if}
        <a href={tabLink({ tab: 'all' })}>{messages.TAB_NAMES.all}</a>
        {@render print()}
      </HostActions>
    </HostHeader>
    <HostTabs
      current={tab}
      {kind}
      topics={TOPICS.filter((topic) => chartsOn(topic, charts).length > 0)}
      {tabLists}
      facts={isLive ? facts : undefined}
    />

    {#if isOn('overview')}
      <HostProblems {detail} alerts={episodes.active} />
      <Silences {host} ended={() => page?.querySelector('h2')?.focus()} />
      {#if detail}<Gauges {detail} {isFresh} rules={rules.rules} forecast={forecasts[0]} />{/if}
      {#if forecastLoader.problem}
        <HistoryNotice message={forecastsFailed(forecastLoader.problem.serverMessage)} />
      {/if}
      {#if detail && hasOnlyCpu(detail.analysis) && lists.length === 0 && charts.length <= 1}
        <p class="soft">
          {messages.PANELS[detail.analysis.cpu_percentage === undefined ? 'onlyLevel' : 'onlyCpu']}
        </p>
      {/if}
    {/if}
    {#if !detail}<p class="soft">{messages.NO_SAMPLE_SINCE_START}</p>{/if}

    {#if item !== undefined}
      <ItemHeader
        {host}
        {item}
        hostList={listOf(kind ?? '', lists)}
        removed={removedItem}
        tabTitle={tabList ? titleOf(tabList.list) : messages.TAB_NAMES.system}
        hasCharts={hasCharts || inHistory.isLoading}
        {isFresh}
        {nowMs}
      />
    {:else if isOn('lists')}
      {#each tabList ? [tabList] : tabLists as hostList (hostList.list.kind)}
        <ListPanel
          {host}
          {hostList}
          {removed}
          loadAllRemoved={inHistory.loadAll}
          alerts={episodes.active}
          {isFresh}
          {nowMs}
        />
      {/each}
    {/if}

    {#if hasCharts}
      {#if skipped && nowMs - skipped.timestamp_ms < SKIPPED_FOR_MS}
        <HistoryNotice message={skippedValues(skipped)} />
      {/if}
      <HostCharts
        {host}
        {detail}
        charts={shownCharts}
        interfaceCharts={isOn('network') ? interfaceChartsOf(series, messages.CHART_NAMES) : []}
        {timeline}
        {navigation}
        {episodes}
        rules={rules.rules}
        {intervalMs}
        {maxGapMs}
        {isFresh}
        {hasHistory}
      >
        {#if detail?.processes?.length && (isOn('overview') || isOn('cpu'))}
          <LiveProcesses {host} processes={detail.processes} {isFresh} />
        {/if}
      </HostCharts>
    {:else if !exists && timeline.historyErrors.size > 0}
      {const [{ kind: errorKind, message } = { kind: 'failed', message: '' } as const] = $derived(
        timeline.historyErrors.values(),
      )}
      <HistoryNotice message={messages.describeHistoryError(errorKind, message, false)} />
    {/if}

    {#if isOn('uptime')}<UptimeReport subject={{ host }} condition={freshness === 'offline'} />{/if}

    {#if detail && item === undefined}
      <LivePanels {detail} {tab} {isFresh} {forecasts}>
        {#if facts.length > 0 && (isOn('system') || (isOn('lists') && !tabList))}
          <FactLists {host} lists={facts} {isFresh} {nowMs} />
        {/if}
      </LivePanels>
      {#if isOn('system')}
        <RemovedItems
          heading={REMOVED.others}
          removed={removed.filter((one) => !listOf(one.kind, tabLists))}
          loadAll={inHistory.loadAll}
          isMixed
        />
      {/if}
      {#if isOn('rules')}
        <HostRules loader={rules} />
      {:else if isAlone && tab === 'overview' && rules.response}
        <p class="soft screen-only" data-rules-summary>
          <a href={tabLink({ tab: 'rules' })}>{messages.TAB_NAMES.rules}</a>: {messages.rulesSummary(
            rules.response,
          )}
        </p>
      {/if}
      <small class="printed">{messages.printedAt(clock.nowMs)}</small>
    {/if}
  {/if}
</div>

<style>
  @media screen {
    .printed {
      display: none;
    }
  }
</style>
