<!--
  This panel shows which of a host's metrics changed most in a time range, and which alerts of any
  host or check began in that range.
-->
<script lang="ts">
  import { pathOf } from '../../lib/alerts/diagnosis';
  import { isRealHost } from '../../lib/alerts/kinds';
  import { isOfRule, type AlertSelector } from '../../lib/alerts/list';
  import { HOUR_MS, type Span } from '../../lib/charts/range';
  import { clock } from '../../lib/clock.svelte';
  import type { HostChanges } from '../../lib/generated';
  import { connection } from '../../lib/live/connection.svelte';
  import { Loader } from '../../lib/loader.svelte';
  import * as messages from '../../lib/messages/alerts';
  import { CHANGED } from '../../lib/messages/diagnosis';
  import { metricName } from '../../lib/messages/metrics';
  import { failure, SETTINGS } from '../../lib/messages/settings';
  import { link } from '../../lib/route.svelte';
  import AlertTitle from '../alerts/AlertTitle.svelte';
  import Panel from './Panel.svelte';

  interface Props {
    host: string;
    span: Span;
    /**
     * Alerts with this host, kind and resource are not listed. An alert's page passes the alert
     * that it shows, so that this alert is not listed as another change.
     */
    except?: AlertSelector;
  }
  const { host, span, except }: Props = $props();

  /** The server rejects a longer range. */
  const MAX_DAYS = 31;
  /**
   * How long the range must stay the same before it is requested. Ranking the metrics is costly for
   * the server, so nothing is requested while the user keeps zooming or panning.
   */
  const SETTLE_MS = 300;
  const REFRESH_MS = 30_000;
  /**
   * How long the panel keeps reloading after the range has ended. An alert is raised only after its
   * hold time, so an alert whose problem began within the range can appear later.
   */
  const FINAL_AFTER_MS = HOUR_MS / 4;
  const MAX_MS = MAX_DAYS * 24 * HOUR_MS;

  const fromMs = $derived(span.fromMs);
  // The user cannot shorten the span of an alert, so a long one is cut.
  const toMs = $derived(except ? Math.min(span.toMs, fromMs + MAX_MS) : span.toMs);
  /** A long range costs more and changes more slowly, so it is reloaded less often. */
  const refreshMs = $derived(Math.max(REFRESH_MS, (toMs - fromMs) / 360));
  const path = $derived(`hosts/${encodeURIComponent(host)}/changes?from=${fromMs}&to=${toMs}`);
  /**
   * Increases every `refreshMs`, until `FINAL_AFTER_MS` after the range. Each increase reloads the
   * changes.
   */
  const round = $derived(
    Math.floor(Math.min(clock.serverNowMs, toMs + FINAL_AFTER_MS) / refreshMs),
  );
  const whyUnavailable = $derived.by(() => {
    if (connection.history?.state === 'off') return CHANGED.off;
    return toMs - fromMs > MAX_MS ? CHANGED.tooLong(MAX_DAYS) : '';
  });
  const moment = (atMs: number) => messages.moment(atMs, clock.serverNowMs);

  const loader = new Loader<HostChanges>(() => (whyUnavailable ? undefined : path), {
    version: () => round,
    pauseMs: SETTLE_MS,
  });
  const changes = $derived(loader.response);
</script>

<Panel heading={CHANGED.heading}>
  <p class="soft">
    {whyUnavailable ||
      CHANGED.about(moment(fromMs), toMs < clock.serverNowMs ? moment(toMs) : undefined)}
  </p>
  {#if loader.problem}
    <p>{failure(loader.problem)}</p>
  {:else if changes}
    {const { metrics, start_ms, step_ms } = $derived(changes)}
    {const others = $derived(changes.alerts.filter((alert) => !except || !isOfRule(alert, except)))}
    {#if metrics.length > 0}
      {const first = $derived(Math.floor((fromMs - start_ms) / step_ms))}
      <ul class="metrics">
        {#each metrics as { resource, unit, before, peak, values } (resource)}
          <li data-moved={resource}>
            <a href={link({ host }, { from: String(start_ms), to: String(toMs), resource })}>
              {metricName(resource)}
            </a>
            <span title={CHANGED.moveHint}>{CHANGED.move(before, peak, unit)}</span>
            <svg viewBox="0 -0.1 {values.length} 1.2" preserveAspectRatio="none" aria-hidden="true">
              <rect x={first} y="-0.1" width={values.length} height="1.2" />
              <path d={pathOf(values)} />
            </svg>
          </li>
        {/each}
      </ul>
    {:else if isRealHost(host)}
      <p>{CHANGED.noMetrics}</p>
    {/if}
    {#if others.length > 0}
      <h4>{CHANGED.alerts}</h4>
      <ul class="others">
        {#each others as alert (alert.id)}
          <li>
            <a href={link({ alert: alert.id })}><AlertTitle {alert} withHost /></a>,
            {messages.recurring(alert, clock.serverNowMs) || moment(alert.since_ms)}
          </li>
        {/each}
      </ul>
    {:else}
      <p>{CHANGED.noAlerts}</p>
    {/if}
  {:else if !whyUnavailable}
    <p>{SETTINGS.loading}</p>
  {/if}
</Panel>

<style>
  p:not(.soft),
  h4,
  ul {
    margin: 0.6rem 0 0;
    padding: 0;
    overflow-wrap: anywhere;
    list-style: none;
  }

  h4 {
    font-size: var(--text);
  }

  .metrics {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(max(9rem, 22%), 1fr));
    gap: 0.75rem 1rem;
  }

  .metrics li {
    display: grid;
    align-content: end;
  }

  .others {
    max-height: 15rem;
    overflow: auto;
    line-height: 1.8;
  }

  svg {
    width: 100%;
    height: 2.5rem;
    fill: var(--track);
  }

  path {
    fill: none;
    stroke: var(--line-1);
    stroke-width: 2;
    stroke-linecap: round;
    vector-effect: non-scaling-stroke;
  }
</style>
