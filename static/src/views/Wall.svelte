<!--
  The wall display shows the fleet on a screen that is read from across a room. It fills the window
  and never scrolls.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { MediaQuery } from 'svelte/reactivity';
  import WallAlerts from '../components/wall/WallAlerts.svelte';
  import WallControls from '../components/wall/WallControls.svelte';
  import WallTile from '../components/wall/WallTile.svelte';
  import { alerts } from '../lib/alerts/alerts.svelte';
  import { isRealHost } from '../lib/alerts/kinds';
  import { CHECKS_HOST } from '../lib/alerts/kinds';
  import { isOpen, ordered } from '../lib/alerts/list';
  import { isDormant } from '../lib/alerts/recurrence';
  import { clock } from '../lib/clock.svelte';
  import { alertMatcher } from '../lib/filter/match';
  import { selection } from '../lib/filter/selection.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import { drawnStatus, STATUSES } from '../lib/fleet/status';
  import * as format from '../lib/format';
  import { connection } from '../lib/live/connection.svelte';
  import { alertingProblem } from '../lib/messages/alerting';
  import { CONNECTING, MORE } from '../lib/messages/app';
  import { hosts as countOfHosts, STATUS_NAMES } from '../lib/messages/common';
  import { alertsLag } from '../lib/messages/status';
  import * as messages from '../lib/messages/wall';
  import { route } from '../lib/route.svelte';
  import { focusNewView } from '../lib/view-focus';
  import { layout, worst } from '../lib/wall';

  /**
   * How often the tiles are chosen and ordered. They would be unreadable if they moved more often.
   */
  const CHOOSE_EVERY_MS = 3_000;

  const upright = new MediaQuery('orientation: portrait');
  let width = $state(0);
  let height = $state(0);

  const nowMs = $derived(Math.floor(clock.serverNowMs / 1_000) * 1_000);
  const round = $derived(Math.floor(nowMs / CHOOSE_EVERY_MS));
  const { notice, isLive, alerting } = $derived(connection);
  const problem = $derived(
    [
      notice?.summary ?? alertsLag(alerts.status, connection.isReceiving)?.explanation,
      alertingProblem(alerting, nowMs)?.summary,
    ]
      .filter(Boolean)
      .join(' '),
  );

  /**
   * A snapshot of the matching hosts and the time. It is renewed once per round, or when the fleet
   * or the filter changes, but not for every sample. `key` is never used: it only lists the values
   * that trigger the renewal.
   */
  const matching = $derived({
    key: [round, fleet.membership, selection.filter],
    ...untrack(() => ({ indices: selection.indices, atMs: clock.serverNowMs })),
  });

  const active = $derived.by(() => {
    if (!selection.isFiltered) return alerts.active;
    const matches = alertMatcher(selection.filter, fleet.store, matching.atMs);
    // `matches` returns `undefined` if it cannot tell, as for a host whose labels are unknown. Show
    // such alerts, because nobody at a wall display can search for a hidden one.
    return alerts.active.filter((alert) => !isRealHost(alert.host) || matches(alert) !== false);
  });
  const open = $derived(
    ordered(active, 'level', matching.atMs).filter((alert) => isOpen(alert, matching.atMs)),
  );
  const openCount = $derived(selection.isFiltered ? open.length : alerts.count);
  /**
   * Whether the count is complete. The server sends only the newest alerts, so with a filter, older
   * open alerts cannot be counted.
   */
  const areAllSeen = $derived(!selection.isFiltered || alerts.areAllListed);
  /** Whether to show the count. "No open alert" would mislead unless alerting is known to work. */
  const isCounted = $derived(
    alerts.known && (openCount > 0 || (areAllSeen && alerting.state === 'on')),
  );
  const handled = $derived((selection.isFiltered ? active.length : alerts.total) - openCount);

  const total = $derived(matching.indices.length);
  const { tiles, columns } = $derived(layout(total, width, height));
  const alerted = $derived(
    new Set(open.filter((alert) => !isDormant(alert)).map(({ host }) => fleet.indexOf(host))),
  );
  const { hosts, counts } = $derived(
    worst(matching.indices, tiles, alerted, fleet.store, matching.atMs, alerts.indices),
  );

  /** When the newest sample of a matching host arrived. */
  const newestMs = $derived(
    matching.indices.reduce((ms, i) => Math.max(ms, fleet.store.columns.receivedMs[i] ?? 0), 0),
  );

  $effect(() => {
    connection.subscribe({ rows: [], detail: [] });
  });
</script>

<section data-live={isLive}>
  <h2 class="unseen" {@attach (heading: HTMLElement) => void focusNewView(heading)}>
    {MORE.views.wall}
  </h2>
  {#if !isLive || problem}
    <p class="problem">
      {#if !isLive}<b>{messages.NOT_LIVE}</b>{/if}
      {problem}
      {#if !isLive && newestMs > 0}{messages.lastKnown(format.recentTime(newestMs, nowMs))}{/if}
    </p>
  {/if}
  {#if fleet.known}
    <div class="counts">
      <span>
        <b>{countOfHosts(total)}</b>
        {[route.query.q, tiles < total && messages.worstOf(tiles)].filter(Boolean).join(' · ')}
      </span>
      {#each STATUSES as status (status)}
        {#if counts[status]}<span
            data-count={drawnStatus(status, alerts.areAllQuiet(status, clock.serverNowMs))}
          >
            <b>{format.count(counts[status])}</b>
            {STATUS_NAMES[status]}
          </span>{/if}
      {/each}
      {#if connection.checks.down > 0}
        <span data-count={alerts.isQuiet(CHECKS_HOST) ? 'paused' : 'critical'}>
          <b>{format.count(connection.checks.down)}</b>
          {messages.checksDown(connection.checks.down)}
        </span>
      {/if}
      <span
        class="alerts"
        data-count={openCount > open.filter(isDormant).length ? 'critical' : undefined}
      >
        {#if isCounted}<b>{messages.openAlerts(openCount)}</b>{/if}
        {#if handled > 0}{messages.handled(handled)}{/if}
      </span>
      {#if isLive}<span>{messages.LIVE} {format.recentTime(nowMs, nowMs)}</span>{/if}
    </div>
  {/if}
  <div class={['body', { alerted: openCount > 0 }]}>
    {#if openCount > 0}<WallAlerts
        {open}
        total={openCount}
        max={upright.current ? 3 : 8}
        {nowMs}
      />{/if}
    <ul bind:clientWidth={width} bind:clientHeight={height} style:--columns={columns}>
      {#each hosts as host (host)}
        <WallTile {host} {nowMs} />
      {:else}
        <li class="none">{fleet.known ? messages.NO_HOST : CONNECTING.heading}</li>
      {/each}
    </ul>
  </div>
  <WallControls />
</section>

<style>
  section {
    display: flex;
    flex-direction: column;
    gap: 0.6em;
    height: 100dvh;
    padding: 0.6em;
    overflow: hidden;
    font-size: max(12px, min(1.25vw, 2.2vh));
  }

  .problem {
    padding: 0.2em 0.7em;
    font-size: 1.3em;
    font-weight: 600;
    color: var(--high-ink);
    background: var(--high);
    border-radius: 0.3em;
  }

  .problem b {
    margin-right: 0.3em;
    font-size: 2.2em;
    text-transform: uppercase;
  }

  /* Outdated values are grey, so that nobody mistakes them for the current state. */
  [data-live='false'] :is(.counts, .body) {
    filter: grayscale(1);
  }

  [data-live='false'] {
    box-shadow: inset 0 0 0 0.3em var(--high);
  }

  .counts {
    display: flex;
    flex-wrap: wrap;
    gap: 0 1.3em;
    align-items: baseline;
    padding-inline: 0.3em;
    line-height: 1.2;
    color: var(--ink-soft);
  }

  .counts b {
    font-size: 1.6em;
    color: var(--count, var(--ink));
  }

  [data-count='offline'],
  [data-count='critical'] {
    --count: var(--high);
  }

  [data-count='warning'] {
    --count: var(--medium);
  }

  [data-count='ok'] {
    --count: var(--good);
  }

  .alerts {
    flex: auto;
    text-align: right;
  }

  .body {
    display: grid;
    flex: 1;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    gap: 0.6em;
    min-height: 0;
  }

  .alerted {
    grid-template-columns: 18em minmax(0, 1fr);
  }

  @media (orientation: portrait) {
    .alerted {
      grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
    }

    .alerts {
      text-align: left;
    }
  }

  ul {
    display: grid;
    grid-auto-rows: minmax(0, 1fr);
    grid-template-columns: repeat(var(--columns), minmax(0, 1fr));
    gap: 0.4em;
    margin: 0;
    padding: 0;
    list-style: none;
  }

  .none {
    margin: auto;
    font-size: 2em;
    color: var(--ink-soft);
  }
</style>
