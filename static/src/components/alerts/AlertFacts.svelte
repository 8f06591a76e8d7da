<!--
  This card on an alert's page lists its status, its cause, when it started and ended, and which
  notifications were sent.
-->
<script lang="ts">
  import { currentValue } from '../../lib/alerts/current-value';
  import { isSilenced } from '../../lib/alerts/list';
  import { latestEpisode } from '../../lib/alerts/recurrence';
  import { clock } from '../../lib/clock.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import * as format from '../../lib/format';
  import type { AlertDelivery, AlertEntry } from '../../lib/generated';
  import * as messages from '../../lib/messages/alerts';
  import { dayAndTime, ROW } from '../../lib/messages/alert-list';
  import { ALERT, delivery } from '../../lib/messages/diagnosis';

  interface Props {
    alert: AlertEntry;
    /** The notifications that were sent, newest first, or `undefined` while they are loading. */
    deliveries: readonly AlertDelivery[] | undefined;
  }
  const { alert, deliveries }: Props = $props();

  const DELIVERIES_SHOWN = 4;

  const nowMs = $derived(clock.serverNowMs);
  const isActive = $derived(alert.cleared_ms === undefined);
  const { since_ms: startMs, cleared_ms: endMs, acknowledged } = $derived(latestEpisode(alert));
  const recurrence = $derived(messages.recurrence(alert, nowMs));
  const joined = (parts: unknown[]) => parts.filter(Boolean).join(' · ');
  const cause = $derived(messages.cause(alert));
  const value = $derived(currentValue(alert, fleet, nowMs));
  const status = $derived(
    joined([
      isActive ? messages.presence(alert) || ALERT.active : messages.end(alert.reason, alert),
      recurrence,
      !deliveries?.length && messages.unannounced(alert),
      acknowledged &&
        `${ROW.acknowledged(acknowledged.by)} (${dayAndTime(acknowledged.at_ms, nowMs)})`,
      acknowledged?.note,
      isActive &&
        isSilenced(alert, nowMs) &&
        ROW.silencedUntil(alert.silenced_until_ms ?? 0, nowMs),
    ]),
  );
  const sent = $derived(deliveries?.toReversed() ?? []);
</script>

{#snippet time(atMs: number)}
  <time datetime={format.iso(atMs)} title={format.utcTime(atMs)}>{dayAndTime(atMs, nowMs)}</time>
{/snippet}

{#snippet lines(some: readonly AlertDelivery[])}
  {#each some as one, at (at)}
    <p class={{ 'form-problem': one.failed }}>
      {@render time(one.at_ms)} · <b>{one.channel}</b>: {delivery(one)}
    </p>
  {/each}
{/snippet}

<dl class="card">
  <dt>{ALERT.status}</dt>
  <dd><span role="status">{status}</span></dd>
  {#if value}<dt>{ALERT.value}</dt>
    <dd>{value}</dd>{/if}
  {#if cause}<dt>{ALERT.cause}</dt>
    <dd>{joined([cause, messages.asOf(alert, nowMs)])}</dd>{/if}
  <dt>{recurrence ? ALERT.returned : ALERT.started}</dt>
  <dd>
    {@render time(startMs)}
    {#if endMs === undefined}· {ALERT.ago(nowMs - startMs)}{/if}
  </dd>
  {#if endMs !== undefined}
    <dt>{ALERT.ended}</dt>
    <dd>{@render time(endMs)} · {ROW.lasted(endMs - startMs)}</dd>
  {/if}
  {#if deliveries}
    <dt>{ALERT.notified}</dt>
    <dd>
      {#if sent.length === 0}{ALERT.noDeliveries}{/if}
      {@render lines(sent.slice(0, DELIVERIES_SHOWN))}
      {#if sent.length > DELIVERIES_SHOWN}
        <details>
          <summary>{ALERT.moreDeliveries(sent.length - DELIVERIES_SHOWN)}</summary>
          {@render lines(sent.slice(DELIVERIES_SHOWN))}
        </details>
      {/if}
    </dd>
  {/if}
</dl>

<style>
  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: 0.3rem var(--padding);
    overflow-wrap: anywhere;
  }

  dt {
    color: var(--ink-soft);
  }
</style>
