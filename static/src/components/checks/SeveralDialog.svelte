<!-- This dialog sets the group or the interval of several checks and jobs. -->
<script lang="ts">
  import { jobOf } from '../../lib/alerts/kinds';
  import { FIELDS } from '../../lib/checks/fields';
  import { draftOf } from '../../lib/checks/draft';
  import type { HubCheck } from '../../lib/checks/saving';
  import type { Check } from '../../lib/generated';
  import { changeEach } from '../../lib/jobs/saving';
  import { CHECK_FORM, SELECTION } from '../../lib/messages/check-form';
  import { groupRenames } from '../../lib/notifications/draft';
  import { validationError } from '../../lib/settings/form.svelte';
  import { PARTS } from '../../lib/settings/part.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';

  interface Props {
    checks: readonly HubCheck[];
    all: readonly Check[];
    closed: (isDone: boolean) => void;
  }
  const { checks, all, closed }: Props = $props();

  const id = $props.id();
  const interval = FIELDS.find(({ key }) => key === 'every');
  let group = $state('');
  let hasNoGroup = $state(false);
  let every = $state('');

  const groups = $derived(new Set(all.flatMap((check) => check.group ?? [])));
  const newGroup = $derived(hasNoGroup ? null : group.trim());
  /** The groups that the change takes checks out of. */
  const left = $derived(
    [...groups].filter(
      (name) =>
        newGroup !== '' && newGroup !== name && checks.some(({ table }) => table.group === name),
    ),
  );
  /** The group that is renamed: all of its checks, and no others, get a name that is not in use. */
  const renamed = $derived.by(() => {
    const members = all.filter((check) => check.group === left[0]);
    const isWhole =
      members.length === checks.length && checks.every(({ table }) => table.group === left[0]);
    return newGroup && !groups.has(newGroup) && isWhole ? left[0] : undefined;
  });

  const hasInterval = ({ name, table }: HubCheck) =>
    jobOf(name) === undefined && interval?.kinds.includes(draftOf(table).kind);

  function submit() {
    const newEvery = every.trim();
    const routes =
      renamed && newGroup ? groupRenames(PARTS.rules.state?.page ?? {}, renamed, newGroup) : [];
    if (newGroup === '' && newEvery === '') throw validationError([], SELECTION.unchanged);
    return changeEach(
      checks,
      (check) => [
        ...(newGroup === '' ? [] : [{ path: ['group'], value: newGroup }]),
        ...(newEvery !== '' && hasInterval(check) ? [{ path: ['every'], value: newEvery }] : []),
      ],
      routes,
    );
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
  {#if renamed}
    <p class="callout">{SELECTION.renames(renamed)}</p>
  {:else if left.length > 0}
    <p class="soft">{SELECTION.leave(left)}</p>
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
