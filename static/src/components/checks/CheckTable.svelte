<!--
  This table lists checks and jobs. Each row shows either the latest results or the uptime bars of a
  period.
-->
<script lang="ts">
  import type { SvelteSet } from 'svelte/reactivity';
  import {
    ATTENTION,
    certificateOf,
    needsAttention,
    passing,
    responseMs,
    stateOf,
    targetsOf,
    titleOf,
    UNGROUPED,
  } from '../../lib/checks/checks';
  import { targetOf } from '../../lib/checks/draft';
  import { isQuiet } from '../../lib/checks/live-loader.svelte';
  import type { HubCheck } from '../../lib/checks/saving';
  import { clock } from '../../lib/clock.svelte';
  import type { Check, Period } from '../../lib/generated';
  import { homeOf } from '../../lib/jobs/saving';
  import { SELECTION } from '../../lib/messages/check-form';
  import * as messages from '../../lib/messages/checks';
  import { activity, scheduleOf } from '../../lib/messages/jobs';
  import * as uptimeMessages from '../../lib/messages/uptime';
  import { link } from '../../lib/route.svelte';
  import Badge from '../../ui/Badge.svelte';
  import Table, { type Column } from '../../ui/Table.svelte';
  import Origin from '../settings/Origin.svelte';
  import UptimeBars from '../uptime/UptimeBars.svelte';
  import Certificate from './Certificate.svelte';
  import CheckActions from './CheckActions.svelte';
  import Results from './Results.svelte';
  import VoteBadge from './VoteBadge.svelte';

  interface Props {
    checks: readonly Check[];
    /** Returns a check's group heading. It is `undefined` if no check has a group. */
    groupOf: ((check: Check) => string) | undefined;
    /** The period that the uptime covers, or `undefined` if history is off. */
    period: Period | undefined;
    /** How many results each row shows, or `undefined` to show the uptime bars of `period`. */
    slots: number | undefined;
    /** The hub's own checks and jobs, if the visitor may read their settings. */
    defined: ReadonlyMap<string, HubCheck>;
    /** The names of the selected checks, or `undefined` if the visitor may not act on checks. */
    ticked: SvelteSet<string> | undefined;
    /** Returns the checks that a heading's checkbox selects. */
    under: (heading: string) => readonly Check[];
    /** Called after a check was removed. It must move the focus. */
    removed: () => void;
  }
  const { checks, groupOf, period, slots, defined, ticked, under, removed }: Props = $props();

  const { HEADINGS } = messages;
  const isShown: Partial<Record<string, boolean>> = $derived({
    select: ticked !== undefined,
    actions: ticked !== undefined,
    uptime: period !== undefined,
    response: checks.some(({ job, domain }) => !job && !domain),
    certificate: checks.some(({ places: locations }) => certificateOf(locations)),
    places: checks.some(({ places: locations }) => locations.length > 1),
  });
  const columns: Column<Check>[] = $derived([
    { id: 'select', heading: HEADINGS.select, kind: 'control' },
    { id: 'state', heading: HEADINGS.state, kind: 'state' },
    { id: 'name', heading: HEADINGS.name, kind: 'name' },
    {
      id: 'bars',
      heading: slots || !period ? HEADINGS.results : uptimeMessages.lastPeriod(period),
      kind: 'wide',
    },
    {
      id: 'response',
      heading: HEADINGS.response,
      kind: 'number',
      text: (check: Check) => messages.responseTime(responseMs(check)) || '–',
    },
    { id: 'uptime', heading: period ? uptimeMessages.column(period) : '', kind: 'number' },
    { id: 'certificate', heading: HEADINGS.certificate, kind: 'number' },
    { id: 'places', heading: HEADINGS.locations, kind: 'number' },
    { id: 'actions', heading: HEADINGS.actions, kind: 'control' },
  ]);

  function tick(some: readonly Check[], isTicked: boolean) {
    for (const { name } of some) ticked?.[isTicked ? 'add' : 'delete'](name);
  }
</script>

{#snippet checkbox(label: string, some: readonly Check[])}
  {const count = $derived(some.filter(({ name }) => ticked?.has(name)).length)}
  <input
    type="checkbox"
    class="screen-only"
    aria-label={label}
    indeterminate={count > 0 && count < some.length}
    bind:checked={
      () => count === some.length,
      (isTicked: boolean) => {
        tick(some, isTicked);
      }
    }
  />
{/snippet}

<Table
  caption={messages.ALL.caption}
  columns={columns.filter(({ id }: { id: string }) => isShown[id] ?? true)}
  rows={checks}
  key={({ name }: Check) => name}
  attributes={({ name, verdict }: Check) => ({ 'data-check': name, 'data-verdict': verdict })}
  isBrief={(check: Check) => !needsAttention(check)}
  {groupOf}
  hasCards
>
  {#snippet groupHeading(key: string)}
    {const heading = $derived(
      key === ATTENTION ? messages.ALL.attention : key === UNGROUPED ? messages.ALL.ungrouped : key,
    )}
    <label class="form-choice">
      {#if ticked}{@render checkbox(SELECTION.selectGroup(heading), under(key))}{/if}
      <bdi>{heading}</bdi>
    </label>
  {/snippet}
  {#snippet cell(check: Check, column: string)}
    {const {
      name,
      verdict,
      group,
      job,
      domain,
      places: locations,
      uptime,
      since_ms,
    } = $derived(check)}
    {const hubCheck = $derived(defined.get(name))}
    {#if column === 'select'}
      <label class="form-choice">
        {@render checkbox(SELECTION.select(titleOf(check)), [check])}
      </label>
    {:else if column === 'actions'}
      <CheckActions {name} title={titleOf(check)} {hubCheck} isDomain={!!domain} {removed} isRow />
    {:else if column === 'state'}
      <VoteBadge vote={stateOf(check)} {locations} {domain} isQuiet={isQuiet(name)} />
    {:else if column === 'name'}
      {const cause = $derived(messages.causeOf(check))}
      <a href={link({ check: name })}><bdi>{titleOf(check)}</bdi></a>
      {#if group !== undefined && group !== groupOf?.(check)}<Badge><bdi>{group}</bdi></Badge>{/if}
      {#if check.has_never_passed}<Badge>{messages.NEVER_PASSED.badge}</Badge>{/if}
      {#if check.in_maintenance}<Badge tone="warning">{messages.IN_MAINTENANCE}</Badge>{/if}
      <p class="minor">
        {#if job}
          <small>{scheduleOf(job)} · {activity(job, clock.serverNowMs)}</small>
        {:else}
          <small>{targetsOf(check)[0] ?? targetOf(hubCheck?.table ?? {})}</small>
        {/if}
        {#if hubCheck?.source === 'file'}<Origin part={homeOf(name).part} source="file" />{/if}
      </p>
      {#if cause}
        <p class={verdict === 'down' && !isQuiet(name) ? 'form-problem' : 'soft'}>
          {cause}
          {#if verdict === 'down' && since_ms !== undefined}
            <small>{messages.since(since_ms, clock.serverNowMs)}</small>
          {/if}
        </p>
      {/if}
    {:else if column === 'bars'}
      <div>
        {#if domain}
          {#if domain.expires_ms}
            {messages.DOMAINS.heading}
            {messages.DOMAINS.day(domain.expires_ms)}
            <small>{messages.DOMAINS.left(domain.expires_ms, clock.serverNowMs)}</small>
          {/if}
        {:else if slots}
          <Results title={titleOf(check)} results={check.results ?? []} {slots} />
        {:else if uptime}
          <UptimeBars {uptime} title={titleOf(check)} />
        {/if}
      </div>
    {:else if column === 'uptime' && uptime}
      {uptimeMessages.percent(uptime.total)}
      <small class="coverage">{uptimeMessages.coverage(uptime.total)}</small>
    {:else if column === 'certificate'}
      <Certificate {locations} />
    {:else if column === 'places' && verdict === 'up' && passing(check).length < locations.length}
      <Badge tone="warning">{messages.locationsPassing(check)}</Badge>
    {:else if column === 'places' && locations.length > 1}
      {messages.locationsPassing(check)}
    {/if}
  {/snippet}
</Table>

<style>
  @media print, (width > 60rem) {
    div {
      width: clamp(12rem, 21vw, 34rem);
    }

    .coverage {
      display: block;
    }
  }

  /* On a phone, the figures of a healthy check stand beside its bars, and need no labels. */
  @media screen and (width <= 40rem) {
    :global([data-check][data-brief]) {
      .coverage,
      :global(:is([data-column='certificate'], [data-column='places'])),
      :global([data-label]::before) {
        display: none !important;
      }

      :global(.wide) {
        --bars-height: 1rem;
        flex: 1 1 35%;
      }

      :global(.number) {
        flex: none;
        min-width: 3.2rem;
        text-align: right;
      }
    }
  }
</style>
