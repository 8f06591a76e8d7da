<!--
  These fields of the silence dialog set when a silence starts, whether it repeats, and whether it
  is maintenance.
-->
<script lang="ts">
  import { firstDays, localZone, REPEATS, WEEKDAYS, type Plan } from '../../lib/alerts/plan';
  import { clock } from '../../lib/clock.svelte';
  import type { Weekday } from '../../lib/generated';
  import { MAX_NOTE_CHARACTERS } from '../../lib/generated/constants';
  import { DAYS, FORM } from '../../lib/messages/schedule';
  import Field from '../../ui/Field.svelte';
  import SelectField from '../../ui/SelectField.svelte';
  import MomentField from '../MomentField.svelte';

  /**
   * `hasUptime` is true if a whole host or a check is silenced. Only these can have maintenance.
   */
  let { plan = $bindable(), hasUptime }: { plan: Plan; hasUptime: boolean } = $props();

  let hasChosenDays = false;

  function updateDefaultDays() {
    if (!hasChosenDays) Object.assign(plan, firstDays(plan, clock.serverNowMs));
  }

  function tick(day: Weekday, isTicked: boolean) {
    plan.days = WEEKDAYS.filter((one) => (one === day ? isTicked : plan.days.includes(one)));
  }
</script>

<fieldset onchange={updateDefaultDays}>
  <legend>{FORM.begin}</legend>
  {#each [false, true] as value (value)}
    <label class="form-choice">
      <input type="radio" name="start" bind:group={plan.isLater} {value} />
      {value ? FORM.later : FORM.now}
    </label>
  {/each}
  {#if plan.isLater}
    <MomentField label={FORM.time} bind:value={plan.begin} nowMs={clock.serverNowMs} which="next" />
  {/if}
</fieldset>
<div class="form-row" onchange={updateDefaultDays}>
  <SelectField
    label={FORM.repeat}
    hint={plan.repeat === 'never' ? undefined : FORM.zone(localZone())}
    options={REPEATS}
    textOf={(repeat: Plan['repeat']) => FORM.repeats[repeat]}
    bind:value={plan.repeat}
  />
  {#if plan.repeat !== 'never'}
    <Field label={FORM.lastDay} type="date" bind:value={plan.lastDay} />
  {/if}
</div>
{#if plan.repeat === 'weekly'}
  <fieldset onchange={() => (hasChosenDays = true)}>
    <legend>{FORM.days}</legend>
    {#each WEEKDAYS as day (day)}
      <label class="form-choice">
        <input
          type="checkbox"
          value={day}
          bind:checked={
            () => plan.days.includes(day),
            (isTicked: boolean) => {
              tick(day, isTicked);
            }
          }
        />
        {DAYS[day]}
      </label>
    {/each}
  </fieldset>
{:else if plan.repeat === 'monthly'}
  <Field label={FORM.dayOfMonth} hint={(plan.dayOfMonth ?? 0) > 28 ? FORM.shortMonths : undefined}>
    {#snippet children(attributes)}
      <input
        {...attributes}
        type="number"
        required
        min="1"
        max="31"
        bind:value={plan.dayOfMonth}
        oninput={() => (hasChosenDays = true)}
      />
    {/snippet}
  </Field>
{/if}
{#if hasUptime}
  <label class="form-choice">
    <input type="checkbox" bind:checked={plan.isMaintenance} />
    {FORM.maintenance}
  </label>
  {#if plan.isMaintenance}
    <Field
      label={FORM.notice}
      hint={FORM.noticeHint}
      maxlength={MAX_NOTE_CHARACTERS}
      bind:value={plan.notice}
    />
  {/if}
{/if}
