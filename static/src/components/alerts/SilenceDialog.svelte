<!--
  This dialog creates silences. It silences the alerts that `action` names, or else what the user
  picks.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { AlertAction } from '../../lib/alerts/actions';
  import { silence, silenceLabel } from '../../lib/alerts/api';
  import { CHECK, DOMAIN, PIPELINE_HOST } from '../../lib/alerts/kinds';
  import type { AlertSelector } from '../../lib/alerts/list';
  import {
    beginOf,
    lengthUntil,
    MORNING,
    newPlan,
    planned,
    type Planned,
  } from '../../lib/alerts/plan';
  import { silencedOf, type Subject } from '../../lib/alerts/subjects';
  import { targets } from '../../lib/alerts/targets.svelte';
  import { clock } from '../../lib/clock.svelte';
  import type { Silence } from '../../lib/generated';
  import { MAX_SILENCE_MS } from '../../lib/generated/constants';
  import { moment } from '../../lib/messages/alerts';
  import { alertsName, SILENCE } from '../../lib/messages/alert-actions';
  import { FORM } from '../../lib/messages/schedule';
  import { validationError } from '../../lib/settings/form.svelte';
  import { randomHex } from '../../lib/settings/values';
  import Field from '../../ui/Field.svelte';
  import MomentField from '../MomentField.svelte';
  import BatchDialog from './BatchDialog.svelte';
  import PlanFields from './PlanFields.svelte';
  import SubjectPicker from './SubjectPicker.svelte';

  const { action, closed }: { action: AlertAction; closed: (isDone: boolean) => void } = $props();
  const { subjects: first = [], statusPage, alerts, isMaintenance = false } = untrack(() => action);

  /** What one request silences. */
  type Target = (AlertSelector & { readonly host: string }) | { readonly label: string };

  const HOUR_MS = 3_600_000;
  const HOURS = [1, 4, 24, 'morning', 'time', 'custom'] as const;
  const MAX_HOURS = MAX_SILENCE_MS / HOUR_MS;

  const hosts = [...new Set(alerts.map(({ host }) => host))];
  const batch = randomHex();
  let picker: { subjects: () => readonly Subject[] } | undefined = $state();
  let chosen = $state.raw(first);
  let isWholeHost = $state(false);
  let hours = $state<(typeof HOURS)[number]>(HOURS[0]);
  let customHours = $state('48');
  let end = $state(MORNING);
  let plan = $state(newPlan(clock.serverNowMs, isMaintenance));
  /** The times to send. They are fixed on submit, so that all silences of one action agree. */
  let when: Planned & { for_ms: number };
  const created: Silence[] = $state([]);

  const nowMs = $derived(clock.serverNowMs);
  const fromMs = $derived(beginOf(plan, nowMs));
  /** The length in milliseconds, or why the typed end is wrong. */
  const length = $derived(
    hours === 'morning' || hours === 'time'
      ? lengthUntil(hours === 'time' ? end : MORNING, plan, nowMs)
      : Math.round((hours === 'custom' ? Number(customHours) : hours) * HOUR_MS),
  );
  const untilMs = $derived(fromMs === null || typeof length === 'string' ? null : fromMs + length);
  const given: readonly (AlertSelector & { readonly host: string })[] = $derived(
    isWholeHost ? hosts.map((host) => ({ host })) : alerts,
  );
  const hasUptime = $derived(
    given.every(({ resource }) => resource?.startsWith(`${CHECK}:`) ?? true) &&
      !(chosen.length > 0 && chosen.every(({ isDomain }) => isDomain)),
  );
  const labelled = $derived(
    chosen.length === 1 && chosen[0]?.kind === 'label'
      ? targets.labels.get(chosen[0].name)?.length
      : undefined,
  );
  const messages = $derived({
    ...SILENCE,
    ...(isMaintenance && { heading: FORM.planHeading }),
    ...(plan.isLater
      ? { submit: FORM.plan }
      : { done: SILENCE.doneUntil(moment(untilMs ?? 0, nowMs)) }),
    ...(labelled !== undefined && { submit: SILENCE.submitLabel(labelled) }),
  });

  function targetsOf(subject: Subject): Target[] {
    if (subject.kind === 'label') return [{ label: subject.name }];
    if (subject.kind !== 'everything') return [silencedOf(subject)];
    const others = targets.others.map((host) => ({ host }));
    return targets.hosts.length > 0 ? [{ label: '*' }, ...others] : others;
  }

  function subjects(): readonly Target[] {
    const all = picker ? picker.subjects().flatMap(targetsOf) : given;
    const wanted = { ...plan, isMaintenance: plan.isMaintenance && hasUptime };
    if (typeof length === 'string') throw validationError([], length);
    const times = planned(wanted, length, nowMs);
    if (typeof times === 'string') throw validationError([], times);
    when = { ...times, for_ms: length };
    return all;
  }

  function create(one: Target, by: string, reason: string | undefined): Promise<Silence[]> {
    const page = statusPage && when.maintenance && { status_page: statusPage };
    const common = { by, batch, ...page, ...(reason && { reason }), ...when };
    if ('label' in one) return silenceLabel({ label: one.label, ...common });
    const { host, resource, kind } = one;
    // What has no uptime has no maintenance either, so it is only silenced.
    if (host === PIPELINE_HOST || resource?.startsWith(`${DOMAIN}:`)) {
      for (const key of ['maintenance', 'notice', 'status_page'])
        Reflect.deleteProperty(common, key);
    }
    // Leave out `kind` for maintenance. Maintenance covers every kind of alert, and the server
    // rejects a request that limits it.
    return silence({ host, resource, kind: when.maintenance ? undefined : kind, ...common });
  }

  async function send(one: Target, by: string, reason: string | undefined) {
    created.push(...(await create(one, by, reason)));
  }
</script>

<BatchDialog
  {messages}
  about={alerts.length > 0 ? alertsName(alerts) : ''}
  {subjects}
  {send}
  warning={created.every(({ warning }) => warning) ? created[0]?.warning : undefined}
  {closed}
>
  {#snippet children(isBegun)}
    {#if alerts.length > 0}
      <fieldset disabled={isBegun}>
        <legend>{SILENCE.scope}</legend>
        {#each [false, true] as value (value)}
          <label class="form-choice">
            <input type="radio" name="scope" bind:group={isWholeHost} {value} />
            {value ? SILENCE.wholeHosts(hosts) : SILENCE.these(alerts.length)}
          </label>
        {/each}
      </fieldset>
    {:else}
      <fieldset class="form" disabled={isBegun}>
        <SubjectPicker bind:chosen bind:this={picker} />
      </fieldset>
    {/if}
    <fieldset>
      <legend>{SILENCE.duration}</legend>
      {#each HOURS as value (value)}
        <label class="form-choice">
          <input type="radio" name="hours" bind:group={hours} {value} />
          {typeof value === 'string' ? SILENCE.choices[value] : SILENCE.hours(value)}
        </label>
      {/each}
    </fieldset>
    {#if hours === 'custom'}
      <Field
        label={SILENCE.customHours}
        hint={SILENCE.customHint(MAX_HOURS)}
        type="number"
        required
        min="0.1"
        max={MAX_HOURS}
        step="any"
        bind:value={customHours}
      />
    {/if}
    {#if hours === 'time'}
      <MomentField label={SILENCE.endTime} bind:value={end} {nowMs} which="next" afterMs={fromMs} />
    {:else if untilMs !== null}
      <p class="soft">{SILENCE.ends(untilMs, nowMs, plan.repeat !== 'never')}</p>
    {/if}
    <PlanFields bind:plan {hasUptime} />
  {/snippet}
</BatchDialog>
