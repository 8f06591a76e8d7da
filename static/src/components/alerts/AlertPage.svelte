<!--
  The page of one alert shows what happened and who was notified. Below that come the log lines, the
  charts, other changes at that time, and the alert's earlier episodes.
-->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { alertPath } from '../../lib/alerts/api';
  import { rangeOfAlert, spanOfAlert } from '../../lib/alerts/diagnosis';
  import { withLeadTime } from '../../lib/alerts/evidence';
  import { checkOf, isRealHost, jobOf } from '../../lib/alerts/kinds';
  import { chartLink } from '../../lib/alerts/chart-link';
  import { historyLink, isOfRule, subjectLink } from '../../lib/alerts/list';
  import { earlierEpisodes } from '../../lib/alerts/recurrence';
  import { checksVersion, LiveLoader } from '../../lib/checks/live-loader.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { clockOffsetOf } from '../../lib/fleet/detail';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import type { AlertReport, Check } from '../../lib/generated';
  import { connection } from '../../lib/live/connection.svelte';
  import { manualLink } from '../../lib/manual/link';
  import { subjectName } from '../../lib/messages/alerts';
  import { dayAndTime, EMPTY, ROW } from '../../lib/messages/alert-list';
  import { NO_SERVER } from '../../lib/messages/app';
  import { ALERT } from '../../lib/messages/diagnosis';
  import { failure } from '../../lib/messages/settings';
  import { link, route } from '../../lib/route.svelte';
  import { focusNewView } from '../../lib/view-focus';
  import { visitor } from '../../lib/visitor.svelte';
  import Command from '../../ui/Command.svelte';
  import EmptyState from '../../ui/EmptyState.svelte';
  import CheckCharts from '../checks/CheckCharts.svelte';
  import HistoryNotice from '../HistoryNotice.svelte';
  import WhatChanged from '../host-page/WhatChanged.svelte';
  import ManualLink from '../ManualLink.svelte';
  import AlertBadge from './AlertBadge.svelte';
  import AlertCharts from './AlertCharts.svelte';
  import AlertFacts from './AlertFacts.svelte';
  import AlertTitle from './AlertTitle.svelte';
  import RowActions from './RowActions.svelte';

  const { id }: { id: string } = $props();

  const listed = $derived(alerts.active.find((one) => one.id === id));
  // Reload the report when the alert changes. Also reload it when the status of a notification
  // channel (`targets`) changes, because a notification about this alert may have been sent. If the
  // alert is not in `alerts.active`, its changes cannot be seen here, so watch the alert counts
  // instead.
  const report = new LiveLoader<AlertReport>(
    () => alertPath(id),
    () => JSON.stringify([listed ?? [alerts.total, alerts.count], alerts.alerting.targets]),
  );
  const alert = $derived(listed ?? report.response?.alert);
  /**
   * The active alert of the same rule, if this one has ended. Somebody who follows the link in an
   * old notification must not conclude that the problem is over.
   */
  const successor = $derived(
    alert?.cleared_ms === undefined ? undefined : alerts.active.find((one) => isOfRule(one, alert)),
  );
  const logLines = $derived(report.response?.log_lines);
  const earlier = $derived(alert ? earlierEpisodes(alert, report.response?.episodes ?? []) : []);
  const nowMs = $derived(Math.floor(clock.serverNowMs / 60_000) * 60_000);

  const checkName = $derived(alert && checkOf(alert));
  const check = new LiveLoader<Check>(
    () => checkName && `checks/${encodeURIComponent(checkName)}`,
    checksVersion,
  );
  const locations = $derived(check.response?.places.map(({ host }) => host) ?? []);
  const host = $derived(alert && isRealHost(alert.host) ? alert.host : undefined);
  const offsetMs = $derived(host === undefined ? 0 : clockOffsetOf(fleet.detail(host)));
  const hostNowMs = $derived(Math.floor((clock.serverNowMs + offsetMs) / 60_000) * 60_000);
  const home = $derived(alert && rangeOfAlert(withLeadTime(alert), hostNowMs));

  // For a check with locations, `CheckCharts` subscribes to those hosts instead.
  $effect(() => {
    if (locations.length === 0) connection.subscribe({ rows: [], detail: host ? [host] : [] });
  });
</script>

<article class="stack">
  <p class="screen-only">
    <a href={route.fleetView === 'alerts' ? route.fleetLink : link('alerts')}>{ALERT.all}</a>
  </p>
  {#if report.problem && !report.isMissing}<HistoryNotice message={failure(report.problem)} />{/if}
  {#if alert}
    {const href = $derived(subjectLink(alert))}
    <header class="cluster">
      <div>
        <h2 class="view" {@attach (heading: HTMLElement) => void focusNewView(heading)}>
          <AlertTitle {alert} />
        </h2>
        <p class="cluster">
          <AlertBadge {alert} />
          <svelte:element this={href ? 'a' : 'span'} {href}>
            <b><bdi>{subjectName(alert)}</bdi></b>
          </svelte:element>
        </p>
      </div>
      {#if alert.cleared_ms === undefined && visitor.may('operator')}
        <div class="cluster"><RowActions {alert} isFull /></div>
      {/if}
    </header>
    {#if successor}
      <p class="callout"><a href={link({ alert: successor.id })}>{ALERT.successor}</a></p>
    {/if}
    <AlertFacts {alert} deliveries={report.response?.deliveries} />
    {#if logLines?.length}
      <section class="card stack">
        <h3>{ALERT.logLines}</h3>
        <pre><code>{logLines.join('\n')}</code></pre>
      </section>
    {:else if logLines && alert.kind === 'failed' && /^(service|container):/.test(alert.resource ?? '')}
      <p class="soft">
        {ALERT.noLogLines}
        <ManualLink
          href={manualLink('reference/inspector', 'send-the-last-log-lines')}
          topic={ALERT.logLinesTopic}
        />
      </p>
    {/if}
    {#if alert.item?.investigate}
      <p>{ALERT.investigate(alert.host)}</p>
      <Command command={alert.item.investigate} />
    {/if}

    {#if host !== undefined}
      {#key host}<AlertCharts {host} alert={withLeadTime(alert)} {earlier} {home} />{/key}
    {:else if checkName !== undefined && locations.length > 0}
      <CheckCharts name={checkName} {locations} hasPhases={false} {home} />
    {/if}
    <p class="cluster screen-only">
      {#if jobOf(checkName ?? '') !== undefined}
        <a class="button" href={subjectLink(alert)}>{ALERT.runs}</a>
      {:else if subjectLink(alert)}
        <a class="button" href={chartLink(alert, clock.serverNowMs)}>{ALERT.allCharts}</a>
      {/if}
      <a class="button" href={historyLink(alert)}>{ROW.earlier}</a>
    </p>
    <!-- Metrics have the host's time and other alerts may have the hub's, so reach the later one. -->
    <WhatChanged
      host={alert.host}
      span={spanOfAlert(withLeadTime(alert), Math.max(nowMs, hostNowMs))}
      except={alert}
    />
    {#if earlier.length > 0}
      <section class="card stack episodes">
        <h3>{ALERT.episodes}</h3>
        <div>
          {#each earlier as episode (episode.id)}
            <p>
              <a href={chartLink(episode, clock.serverNowMs)} title={ALERT.chart}>
                {dayAndTime(episode.since_ms, nowMs)}
              </a>,
              {ROW.lasted(episode.timestamp_ms - episode.since_ms)}
            </p>
          {/each}
        </div>
      </section>
    {/if}
  {:else if report.isMissing && alerts.known}
    <EmptyState {...ALERT.unknown} />
  {:else if connection.hasNoServer}
    <EmptyState heading={NO_SERVER.heading} text={NO_SERVER.text} />
  {:else if !report.problem}
    <EmptyState {...EMPTY.notLoaded} quiet />
  {/if}
</article>

<style>
  header {
    justify-content: space-between;
    overflow-wrap: anywhere;
  }

  .episodes div {
    columns: 17rem;
    line-height: 1.8;
  }
</style>
