<!--
  This banner above the host table and the map summarises the most urgent open alerts.

  Its height is fixed, so the hosts below move only when the banner appears or disappears. After the
  last alert has ended, the banner stays until the pointer has left the view.
-->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { currentValue } from '../../lib/alerts/current-value';
  import { mostUrgent } from '../../lib/alerts/list';
  import { clock } from '../../lib/clock.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import type { AlertEntry } from '../../lib/generated';
  import { connection } from '../../lib/live/connection.svelte';
  import * as messages from '../../lib/messages/alerts';
  import { OrderFreeze } from '../../lib/order-freeze.svelte';
  import { link } from '../../lib/route.svelte';
  import AlertBadge from './AlertBadge.svelte';
  import AlertTitle from './AlertTitle.svelte';

  /** A narrow screen shows only the first of these alerts. */
  const MAX_SHOWN = 3;

  const inBanner = new OrderFreeze();
  const inView = new OrderFreeze();

  let listed: readonly AlertEntry[] = [];
  const shown = $derived.by(() => {
    // Keep the same alerts while the user is about to click one of the links.
    if (!inBanner.isFrozen || listed.length === 0) listed = mostUrgent(alerts.active, MAX_SHOWN);
    return listed;
  });

  let wasShown = false;
  const isShown = $derived.by(() => {
    wasShown = alerts.total > 0 || (wasShown && inView.isFrozen);
    return wasShown;
  });
</script>

{#if isShown}
  <section
    class="card"
    aria-label={messages.LIST_LABEL}
    {@attach inBanner.byPointer}
    {@attach inBanner.byKeyboard}
    {@attach (banner: HTMLElement) => inView.byPointer(banner.closest('main') ?? banner)}
  >
    {#each shown as alert (alert.id)}
      {const nowMs = $derived(clock.serverNowMs)}
      {const details = $derived(
        messages.BANNER.details(alert, currentValue(alert, fleet, nowMs), nowMs),
      )}
      <a
        class="alert"
        href={link({ alert: alert.id })}
        title="{messages.condition(alert)}, {details}"
      >
        <span><AlertTitle {alert} withHost /></span>
        <small>{details}</small>
        <AlertBadge {alert} />
      </a>
    {:else}
      <p class="soft">
        {messages.BANNER.calm(alerts.total, alerts.count, connection.alerting.state)}
      </p>
    {/each}
    <a class="end" href={link('alerts')}><b>{messages.BANNER.all(alerts.urgentCount)}</b></a>
  </section>
{/if}

<style>
  section {
    display: flex;
    gap: calc(1.5 * var(--padding));
    align-items: center;
    height: 3.1rem;
    padding: 0 var(--gap);
    white-space: nowrap;
  }

  .alert {
    display: grid;
    flex: 0 1 auto;
    grid-template-columns: auto minmax(0, 1fr);
    column-gap: var(--gap-small);
    align-items: center;
    min-width: 0;
    overflow: hidden;
    line-height: 1.3;
    color: inherit;
    text-decoration: none;

    span {
      font-weight: 550;
    }

    &:hover span {
      text-decoration: underline;
    }

    > :global(.badge) {
      grid-area: 1 / 1 / 3;
    }
  }

  :is(span, small, p) {
    overflow: hidden;
    text-overflow: ellipsis;
  }

  /* The details do not decide an alert's width, so that a new value moves nothing. */
  small {
    width: 0;
    min-width: max(100%, 14rem);
  }

  @media (width <= 60rem) {
    .alert + .alert {
      display: none;
    }

    .alert {
      flex: 1;
    }

    small {
      min-width: 100%;
    }
  }
</style>
