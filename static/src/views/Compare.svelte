<!--
  This view compares one metric across several hosts in a chart. The hosts or their label, the
  metric and the time range are stored in the URL.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import RangeBar from '../components/charts/RangeBar.svelte';
  import CompareChart from '../components/compare/CompareChart.svelte';
  import HostPicker from '../components/compare/HostPicker.svelte';
  import HistoryNotice from '../components/HistoryNotice.svelte';
  import { Navigation } from '../lib/charts/navigation.svelte';
  import { columnsFor } from '../lib/charts/plot.svelte';
  import { Timeline } from '../lib/charts/timeline.svelte';
  import { clock } from '../lib/clock.svelte';
  import { labelled, listed } from '../lib/compare/hosts';
  import { HostLine, type SharedChartState } from '../lib/compare/line.svelte';
  import {
    COMMON_METRICS,
    comparedMetricOf,
    otherMetrics,
    type ComparedMetric,
  } from '../lib/compare/metrics';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import { MAX_PICKED } from '../lib/fleet/picked';
  import { connection } from '../lib/live/connection.svelte';
  import { MORE } from '../lib/messages/app';
  import * as messages from '../lib/messages/compare';
  import { describeHistoryError, historyLagging } from '../lib/messages/host-page';
  import { familyUnit, hasHistory as isStored } from '../lib/metrics';
  import { route } from '../lib/route.svelte';
  import { focusNewView } from '../lib/view-focus';
  import EmptyState from '../ui/EmptyState.svelte';

  const timeline = new Timeline();
  const navigation = new Navigation(() => clock.serverNowMs);
  let width = $state(0);
  let heading: HTMLElement;

  const hasHistory = $derived(connection.history?.state !== 'off');
  const shared: SharedChartState = {
    timeline,
    navigation,
    get metric() {
      return metric;
    },
    get unit() {
      return unit;
    },
    get columns() {
      return width && columnsFor(width);
    },
    get hasHistory() {
      return hasHistory;
    },
  };

  const names = $derived(route.query.hosts ?? '');
  const label = $derived(names === '' && fleet.known ? route.query.label : undefined);
  const wanted = $derived(
    label !== undefined && fleet.membership > 0 ? labelled(label, fleet.store) : listed(names),
  );
  const hosts = $derived(wanted.slice(0, MAX_PICKED));

  // Reuse each host's line when other hosts are added or removed. A new line would lose the live
  // samples, of which there is no other copy when history is off.
  let kept: HostLine[] = [];
  const lines = $derived(
    (kept = hosts.map(
      (host) => kept.find((line) => line.host === host) ?? new HostLine(host, shared),
    )),
  );

  const sent = $derived(new Set(lines.flatMap((line) => line.sent)));
  const metric: ComparedMetric = $derived(comparedMetricOf(route.query.resource, sent));
  const unit: string = $derived(
    lines.map((line) => line.unit).find((one) => one !== undefined) ?? familyUnit(metric.id),
  );

  // An unknown host needs no notice, because its row in the table already says so.
  const historyError = $derived(
    [...timeline.historyErrors.values()].find((one) => one.kind !== 'unknown'),
  );
  const notice = $derived.by(() => {
    const { history } = connection;
    const isLive = navigation.range.kind === 'last';
    if (!hasHistory) return describeHistoryError('off', '', isLive);
    if (!isStored(metric.id)) return messages.liveOnly(metric.id);
    if (historyError !== undefined)
      return describeHistoryError(historyError.kind, historyError.message, isLive);
    return history?.state === 'lagging' ? historyLagging(history.reason) : '';
  });

  $effect(() => {
    connection.subscribe({ rows: [], detail: hosts });
  });

  // If there are no hosts yet, `HostPicker` takes the focus instead of the heading.
  $effect(() => {
    if (untrack(() => hosts.length > 0)) void focusNewView(heading);
  });

  function remove(removed: string) {
    route.change({ label: undefined, hosts: hosts.filter((host) => host !== removed).join() });
    heading.focus({ preventScroll: true });
  }
</script>

<section class="stack" bind:clientWidth={width}>
  <div class="cluster">
    <h2 class="view" tabindex="-1" bind:this={heading}>{MORE.views.compare}</h2>
    <p class="soft" role="status">{messages.chosen(hosts.length, wanted.length, label)}</p>
  </div>
  <div class="cluster">
    <HostPicker {hosts} />
    <select
      class="screen-only"
      aria-label={messages.METRIC}
      value={metric.id}
      onchange={(event) => {
        route.change({ resource: event.currentTarget.value });
      }}
    >
      {#each COMMON_METRICS as { id, name } (id)}<option value={id}>{name}</option>{/each}
      <optgroup label={messages.OTHER_METRICS}>
        {#each otherMetrics(metric.id, sent) as name (name)}<option value={name}>
            {name}
          </option>{/each}
      </optgroup>
    </select>
    {#if lines.length > 0}<RangeBar {navigation} />{/if}
  </div>
  {#if lines.length === 0}
    <EmptyState {...messages.NOTHING} quiet />
  {:else}
    {#if notice}
      <HistoryNotice
        message={notice}
        retry={historyError?.kind === 'failed' ? timeline.reload.bind(timeline) : undefined}
      />
    {/if}
    <CompareChart {lines} {shared} {remove} />
  {/if}
</section>

<style>
  select {
    width: 8rem;
    margin-right: auto;
  }
</style>
