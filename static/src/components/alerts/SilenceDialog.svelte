<!--
  This dialog creates silences. It silences the alerts, host or check that `action` names, or else
  asks the user for a host or label.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { AlertAction } from '../../lib/alerts/actions';
  import { silence, silenceLabel } from '../../lib/alerts/api';
  import { CHECK } from '../../lib/alerts/kinds';
  import type { AlertSelector } from '../../lib/alerts/list';
  import { newPlan, planned, type Planned } from '../../lib/alerts/plan';
  import { targets } from '../../lib/alerts/targets.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { MAX_SILENCE_MS } from '../../lib/generated/constants';
  import { silenced } from '../../lib/messages/alerts';
  import { alertsName, SILENCE } from '../../lib/messages/alert-actions';
  import { FORM } from '../../lib/messages/schedule';
  import { validationError } from '../../lib/settings/form.svelte';
  import Field from '../../ui/Field.svelte';
  import BatchDialog from './BatchDialog.svelte';
  import PlanFields from './PlanFields.svelte';
  import TargetField from './TargetField.svelte';

  const { action, closed }: { action: AlertAction; closed: (isDone: boolean) => void } = $props();
  const { subject, alerts, label = '', isMaintenance = false } = untrack(() => action);

  type Subject = (AlertSelector & { readonly host: string }) | { readonly label: string };

  const HOUR_MS = 3_600_000;
  const HOURS = [1, 4, 24, 'custom'] as const;
  const MAX_HOURS = MAX_SILENCE_MS / HOUR_MS;

  const hosts = [...new Set(alerts.map(({ host }) => host))];
  let field: { chosenLabel: () => string | undefined; target: () => Subject } | undefined =
    $state();
  let isWholeHost = $state(false);
  let hours = $state<number | 'custom'>(HOURS[0]);
  let customHours = $state('48');
  let plan = $state(newPlan(clock.serverNowMs, isMaintenance));
  let when: Planned = {};

  const forMs = $derived.by(() =>
    Math.round((hours === 'custom' ? Number(customHours) : hours) * HOUR_MS),
  );
  const given: readonly (AlertSelector & { readonly host: string })[] = $derived(
    subject ? [subject] : isWholeHost ? hosts.map((host) => ({ host })) : alerts,
  );
  const hasUptime = $derived(
    given.every(({ resource }) => resource?.startsWith(`${CHECK}:`) ?? true),
  );
  const labelled = $derived(targets.labels.get(field?.chosenLabel() ?? '')?.length);
  const messages = $derived({
    ...SILENCE,
    ...(isMaintenance && { heading: FORM.planHeading }),
    ...(plan.isLater && { submit: FORM.plan }),
    ...(labelled !== undefined && { submit: SILENCE.submitLabel(labelled) }),
  });

  function subjects(): readonly Subject[] {
    const all = field ? [field.target()] : given;
    const wanted = { ...plan, isMaintenance: plan.isMaintenance && hasUptime };
    const times = planned(wanted, forMs, clock.serverNowMs);
    if (typeof times === 'string') throw validationError([], times);
    when = times;
    return all;
  }

  function send(one: Subject, by: string, reason: string | undefined): Promise<void> {
    const common = { for_ms: forMs, by, ...(reason && { reason }), ...when };
    if ('label' in one) return silenceLabel({ label: one.label, ...common });
    const { host, resource, kind } = one;
    // Leave out `kind` for maintenance. Maintenance covers every kind of alert, and the server
    // rejects a request that limits it.
    return silence({ host, resource, kind: when.maintenance ? undefined : kind, ...common });
  }
</script>

<BatchDialog
  {messages}
  about={subject ? silenced(subject) : alerts.length > 0 ? alertsName(alerts) : ''}
  {subjects}
  {send}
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
    {:else if subject === undefined}
      <TargetField {label} bind:this={field} />
    {/if}
    <fieldset>
      <legend>{SILENCE.duration}</legend>
      {#each HOURS as value (value)}
        <label class="form-choice">
          <input type="radio" name="hours" bind:group={hours} {value} />
          {value === 'custom' ? SILENCE.custom : SILENCE.hours(value)}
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
    <PlanFields bind:plan {hasUptime} />
  {/snippet}
</BatchDialog>
