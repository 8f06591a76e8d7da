<!-- This dialog sets the group or the interval of several checks and jobs. -->
<script lang="ts">
  import { jobOf } from '../../lib/alerts/kinds';
  import { FIELDS } from '../../lib/checks/fields';
  import { draftOf } from '../../lib/checks/draft';
  import type { HubCheck } from '../../lib/checks/saving';
  import { changeEach } from '../../lib/jobs/saving';
  import { CHECK_FORM, SELECTION } from '../../lib/messages/check-form';
  import { validationError } from '../../lib/settings/form.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';

  interface Props {
    checks: readonly HubCheck[];
    /** The groups to suggest. */
    groups: readonly string[];
    closed: (isDone: boolean) => void;
  }
  const { checks, groups, closed }: Props = $props();

  const id = $props.id();
  const interval = FIELDS.find(({ key }) => key === 'every');
  let group = $state('');
  let hasNoGroup = $state(false);
  let every = $state('');

  const hasInterval = ({ name, table }: HubCheck) =>
    jobOf(name) === undefined && interval?.kinds.includes(draftOf(table).kind);

  function submit() {
    const [newGroup, newEvery] = [hasNoGroup ? null : group.trim(), every.trim()];
    if (newGroup === '' && newEvery === '') throw validationError([], SELECTION.unchanged);
    return changeEach(checks, (check) => [
      ...(newGroup === '' ? [] : [{ path: ['group'], value: newGroup }]),
      ...(newEvery !== '' && hasInterval(check) ? [{ path: ['every'], value: newEvery }] : []),
    ]);
  }
</script>

<Dialog heading={SELECTION.heading(checks.length)} {submit} {closed}>
  <Field
    label={CHECK_FORM.group}
    path={['*', '*', 'group']}
    placeholder={hasNoGroup ? CHECK_FORM.none : SELECTION.mixed}
    dir="auto"
    list={id}
    disabled={hasNoGroup}
    bind:value={group}
  />
  <datalist {id}>
    {#each groups as value (value)}<option {value}></option>{/each}
  </datalist>
  {#if checks.some(({ table }) => table.group !== undefined)}
    <label class="form-choice">
      <input type="checkbox" bind:checked={hasNoGroup} />{SELECTION.noGroup}
    </label>
  {/if}
  {#if interval && checks.some(hasInterval)}
    <Field
      label={interval.label}
      path={['check', '*', 'every']}
      placeholder={SELECTION.mixed}
      hint={checks.every(hasInterval)
        ? SELECTION.everyExample
        : `${SELECTION.everyExample} ${SELECTION.everyHint}`}
      bind:value={every}
    />
  {/if}
</Dialog>
