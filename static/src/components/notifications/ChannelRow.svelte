<!--
  This row of the channel list shows where a notification channel sends to, which alerts it
  receives, and whether its deliveries succeed.
-->
<script lang="ts">
  import { clock } from '../../lib/clock.svelte';
  import * as format from '../../lib/format';
  import type { TrialResult } from '../../lib/generated';
  import { connection } from '../../lib/live/connection.svelte';
  import { channelCondition } from '../../lib/messages/alerting';
  import { EXTRAS, NOTIFICATIONS as MESSAGES, scopeText } from '../../lib/messages/notifications';
  import { toneOf } from '../../lib/messages/status';
  import {
    destinationOf,
    extrasOf,
    removalOf,
    singleScopeOf,
    type Channel,
  } from '../../lib/notifications/draft';
  import { scopeOf, TERMS } from '../../lib/notifications/scope';
  import { Form } from '../../lib/settings/form.svelte';
  import type { Part } from '../../lib/settings/part.svelte';
  import Badge from '../../ui/Badge.svelte';
  import FormProblem from '../../ui/FormProblem.svelte';
  import Menu from '../../ui/Menu.svelte';
  import MatchNote from '../alerts/MatchNote.svelte';
  import Origin from '../settings/Origin.svelte';
  import TestResult from './TestResult.svelte';

  interface Props {
    part: Part;
    channel: Channel;
    edit: () => void;
    removed: () => void;
  }
  const { part, channel, edit, removed }: Props = $props();

  const form = new Form();
  let result: TrialResult | 'sending' | undefined = $state.raw();

  const { name, source, service, filters, delays } = $derived(channel);
  const canSendRequests = $derived(part.state?.is_present === true && !part.isLocked);
  /** These channels run a program or publish a message on the hub, and get no test button. */
  const actsOnHub = $derived(['exec', 'publish'].includes(service.type.toLowerCase()));
  const routed = $derived.by(() => {
    const single = singleScopeOf(channel);
    return single ? [single] : filters.flatMap((filter) => scopeOf([filter]) ?? []);
  });
  const scopes = $derived(routed.map((scope, at) => scopeText(scope) + EXTRAS.delayed(delays[at])));
  const { hasLogLines, summary, summaryAt } = $derived(extrasOf(channel));

  const status = $derived(connection.alerting.targets.find((target) => target.name === name));
  const condition = $derived.by(() => {
    const known = status && channelCondition(status, connection.alerting);
    const isTested = typeof result === 'object' && result.ok && known?.health === 'unknown';
    return isTested ? ({ health: 'good', text: MESSAGES.tested } as const) : known;
  });
  const hasFailed = $derived(condition?.health === 'bad' || condition?.health === 'waiting');
  const atMs = $derived(hasFailed ? status?.last_failure_ms : status?.last_success_ms);

  async function sendTest() {
    if (form.isBusy) return;
    result = 'sending';
    if (!(await form.run(async () => (result = await part.trial(name))))) result = undefined;
  }

  async function remove() {
    const { state } = part;
    if (state && (await form.run(() => part.change(removalOf(name, state))))) removed();
  }
</script>

{#snippet button(label: string, onclick: () => unknown, classes = 'small')}
  <button type="button" class={classes} aria-label="{label} {name}" {onclick}>{label}</button>
{/snippet}

<li data-notification={name}>
  <div>
    <p class="cluster">
      <strong>{name}</strong>
      {#if condition}
        <Badge tone={toneOf(condition.health)}>
          {condition.text.replace(/^./, (first) => first.toUpperCase())}
        </Badge>
        {#if atMs !== undefined && condition.health !== 'unknown'}
          <small>{format.recentTime(atMs, clock.serverNowMs)}</small>
        {/if}
      {/if}
      {#if source === 'file'}<Origin {part} {source} />{/if}
    </p>
    <p class="soft">{[service.name, destinationOf(channel)].filter(Boolean).join(' · ')}</p>
    <p class="soft">
      {[
        scopes.length > 0 ? MESSAGES.gets(scopes) : MESSAGES.noRoute,
        hasLogLines && EXTRAS.withLogLines,
        summary && EXTRAS.scheduled(summary, summaryAt || EXTRAS.defaultAt),
      ]
        .filter(Boolean)
        .join(' · ')}
    </p>
    {#each filters.includes('') ? [] : routed as { kind, subjects, text }, at (at)}
      <MatchNote {subjects} terms={kind === 'filter' ? text : TERMS[kind]} onlyWarns />
    {/each}
    {#if hasFailed && status?.last_failure}<p class="form-problem">{status.last_failure}</p>{/if}
    <TestResult {result} />
    <FormProblem {form} />
  </div>
  {#if canSendRequests}
    <div class="cluster">
      {#if !actsOnHub}{@render button(MESSAGES.test, sendTest)}{/if}
      {#if source === 'page'}
        <Menu label={MESSAGES.menu(name)}>
          {@render button(MESSAGES.edit, () => {
            result = undefined;
            edit();
          })}
          {@render button(MESSAGES.remove, remove, 'danger')}
        </Menu>
      {/if}
    </div>
  {/if}
</li>
