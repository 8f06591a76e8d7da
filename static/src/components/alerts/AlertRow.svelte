<!-- This row of an alert table or grid shows what is wrong, where, and since when. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { HTMLAttributes } from 'svelte/elements';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { currentValue } from '../../lib/alerts/current-value';
  import { isSilenced, subjectLink } from '../../lib/alerts/list';
  import { startOf } from '../../lib/alerts/recurrence';
  import { clock } from '../../lib/clock.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import * as format from '../../lib/format';
  import type { AlertEntry } from '../../lib/generated';
  import * as messages from '../../lib/messages/alerts';
  import { COLUMNS, dayAndTime, ROW } from '../../lib/messages/alert-list';
  import { link } from '../../lib/route.svelte';
  import { visitor } from '../../lib/visitor.svelte';
  import AlertBadge from './AlertBadge.svelte';
  import AlertTitle from './AlertTitle.svelte';
  import RowActions from './RowActions.svelte';

  interface Props extends Omit<HTMLAttributes<HTMLDivElement>, 'children'> {
    alert: AlertEntry;
    /** The ARIA role of the cells. Use `gridcell` in a grid, where arrow keys move the focus. */
    cell?: 'gridcell' | 'cell';
    /** Whether the row's controls are in the tab order. */
    isTabbed?: boolean;
    withHost?: boolean;
    /** Whether the alert has ended, and is still listed only because the order is frozen. */
    isOver?: boolean;
    /** Renders the row's checkbox. */
    children?: Snippet | undefined;
  }
  const {
    alert,
    cell = 'cell',
    isTabbed = true,
    withHost = true,
    isOver = false,
    children,
    ...others
  }: Props = $props();

  const tabindex = $derived(isTabbed ? 0 : -1);
  const { acknowledged, cleared_ms: endMs } = $derived(alert);
  const nowMs = $derived(clock.serverNowMs);
  const startMs = $derived(endMs === undefined ? startOf(alert) : alert.since_ms);
  const subject = $derived(subjectLink(alert));
  const hasEnded = $derived(isOver || endMs !== undefined);
  const reason = $derived(hasEnded ? (alert.reason ?? alerts.reasonOf(alert.id)) : undefined);
  const recurrence = $derived(messages.recurrence(alert, nowMs));
  const joined = (parts: unknown[]) => parts.filter(Boolean).join(' · ');
  const details = $derived(
    joined([
      currentValue(alert, fleet, nowMs) || (recurrence ? '' : messages.asOf(alert, nowMs)),
      messages.cause(alert),
      recurrence,
    ]),
  );
  const state = $derived(
    joined([
      isOver ? messages.end(reason, alert) : messages.presence(alert),
      acknowledged && ROW.acknowledged(acknowledged.by),
      !hasEnded &&
        isSilenced(alert, nowMs) &&
        ROW.silencedUntil(alert.silenced_until_ms ?? 0, nowMs),
      acknowledged?.note,
    ]),
  );
</script>

<div role="row" class="row" {...others}>
  {#if children}<div role={cell} class="choice screen-only">{@render children()}</div>{/if}
  <div class="cells">
    <div role={cell} class="kind" data-heading={COLUMNS.status}>
      <AlertBadge {alert} {isOver} />
    </div>
    <div role={cell} class="what" data-heading={COLUMNS.condition}>
      <a href={link({ alert: alert.id })} {tabindex} title={messages.condition(alert)}>
        {#if isOver}<s><AlertTitle {alert} /></s>{:else}<AlertTitle {alert} />{/if}
      </a>
      {#if details}<small title={details}>{details}</small>{/if}
    </div>
    <div role={cell} class="where" data-heading={COLUMNS.subject}>
      {#if withHost}
        <svelte:element
          this={subject ? 'a' : 'span'}
          href={subject}
          tabindex={subject ? tabindex : undefined}
        >
          <bdi>{messages.subjectName(alert)}</bdi>
        </svelte:element>
      {/if}
      {#if state}<small class="state" title={state}>{state}</small>{/if}
    </div>
    <div role={cell} class="when" data-heading={COLUMNS.time}>
      <time datetime={format.iso(startMs)} title={format.utcTime(startMs)}>
        {endMs === undefined ? format.length(nowMs - startMs) : dayAndTime(startMs, nowMs)}
      </time>
      {#if endMs === undefined}
        <small class="not-on-phone">{ROW.since(startMs, nowMs)}</small>
      {:else}
        <small title={format.utcTime(endMs)}>
          {ROW[recurrence ? 'recurred' : 'lasted'](endMs - startMs)}
        </small>
      {/if}
    </div>
  </div>
  {#if endMs !== undefined}
    <div role={cell} class="ending soft" data-heading={COLUMNS.ending}>
      {messages.end(reason, alert)}
    </div>
  {:else if visitor.may('operator')}
    <div role={cell} class="actions screen-only"><RowActions {alert} {tabindex} /></div>
  {/if}
</div>

<style>
  .row {
    display: flex;
    gap: var(--gap);
    align-items: center;
    min-height: var(--line-height, 2.9rem);
    padding: 0.3rem var(--gap-small) 0.3rem var(--padding);
    border-top: 1px solid var(--line);
    break-inside: avoid;

    &[aria-rowindex='1'] {
      border-color: transparent;
    }

    &:has(:global(:checked)) {
      background: color-mix(in srgb, var(--accent) 8%, transparent);
    }
  }

  /* The lists have no header row, so each cell names its column for screen readers. */
  [data-heading]::before {
    position: absolute;
    width: 1px;
    overflow: hidden;
    clip-path: inset(50%);
    white-space: nowrap;
    content: attr(data-heading) ': ';
  }

  .choice,
  .actions {
    display: flex;
    flex: none;
    gap: 0.3rem;
    align-items: center;
  }

  /* Both last columns have the same width, so that active and resolved alerts line up. */
  .actions,
  .ending {
    flex: 0 0 18.5rem;
    justify-content: end;
    text-align: right;
  }

  .ending {
    padding-right: var(--gap-small);
  }

  .cells {
    display: grid;
    flex: 1;
    grid-template-columns: 6rem minmax(0, 5fr) minmax(0, 3fr) 10.5rem;
    gap: 0 var(--gap);
    align-items: center;
    min-width: 0;
  }

  :is(.what, .where, .when) > * {
    display: block;
    width: fit-content;
    max-width: 100%;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .what a {
    font-weight: 600;
  }

  a:not(:hover) {
    color: inherit;
    text-decoration: none;
  }

  /* On a narrow screen the title comes first, and the badge, host and time share the next line. */
  @media (width <= 60rem) {
    .row {
      align-items: start;
      min-height: 0;
      padding: var(--gap-small) 0.3rem var(--gap-small) var(--gap);
    }

    .cells {
      display: flex;
      flex-wrap: wrap;
      gap: 0.2rem var(--gap-small);
    }

    .actions,
    .ending {
      flex: 0 1 auto;
      max-width: 6rem;
    }

    .ending {
      font-size: var(--text-small);
    }

    .where,
    .when {
      display: contents;
      font-size: var(--text-small);
      color: var(--ink-soft);
    }

    .where:has(bdi) + .when time::before {
      margin-right: var(--gap-small);
      content: '·' / '';
    }

    .when small {
      flex-basis: 100%;
    }

    .what {
      order: -1;
      width: 100%;
    }

    .what a,
    .state {
      white-space: normal;
      overflow-wrap: anywhere;
    }

    .state {
      order: 1;
    }
  }
</style>
