<!-- This dialog adds a job, copies one, or edits one that was added in the dashboard. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { localZone } from '../../lib/alerts/plan';
  import { copyOf, type HubCheck } from '../../lib/checks/saving';
  import type { Checks, NextRuns } from '../../lib/generated';
  import { draftOf, SCHEDULES } from '../../lib/jobs/draft';
  import { addJob, editJob, type NewUrl } from '../../lib/jobs/saving';
  import { Loader } from '../../lib/loader.svelte';
  import { CHECK_FORM } from '../../lib/messages/check-form';
  import { EXAMPLES, JOB_FORM as MESSAGES, timeIn } from '../../lib/messages/jobs';
  import { failure } from '../../lib/messages/settings';
  import { Form } from '../../lib/settings/form.svelte';
  import { PARTS } from '../../lib/settings/part.svelte';
  import { whileTyping } from '../../lib/thresholds/api';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';

  interface Props {
    job?: HubCheck;
    /** The job to copy. */
    original?: HubCheck | undefined;
    /** Called with the ping URL after a new job was saved. */
    stored?: (url: NewUrl) => void;
    closed: () => void;
  }
  const { job, original, stored, closed }: Props = $props();

  const id = $props.id();
  const form = new Form();
  const edited = untrack(() => job);
  const copy = untrack(
    () =>
      original && { ...copyOf(original).table, display_name: CHECK_FORM.copyName(original.title) },
  );
  const draft = $state(
    draftOf(copy ?? { display_name: edited?.title, ...edited?.table }, localZone()),
  );
  const at = (key: string) => ['job', '*', key];

  const listed = new Loader<Checks>(() => 'checks');
  const groups = $derived(new Set(listed.response?.checks.flatMap(({ group }) => group ?? [])));

  const fileZone = PARTS.rules.value(['time_zone']);
  const defaultZone = typeof fileZone === 'string' ? fileZone : 'UTC';
  const zone = $derived(draft.zone.trim() || defaultZone);
  const hasCron = $derived(draft.schedule === 'cron' && draft.cron.trim() !== '');
  const next = whileTyping<NextRuns>('next-runs', () => hasCron && { cron: draft.cron, zone });

  // Clear the save error on any edit, so that it is not shown beside a corrected schedule. The
  // condition is always true, and only makes the effect depend on every field.
  $effect(() => {
    if (JSON.stringify(draft)) form.error = undefined;
  });

  async function submit() {
    if (edited) await editJob(edited, draft);
    else stored?.(await addJob(draft, copy));
  }

  /** Imports set this key. A new job does not need it, so its form stays short. */
  const hasTimeout = untrack(() => draft.timeout !== '');
</script>

<Dialog
  heading={edited
    ? CHECK_FORM.edit(edited.title)
    : original
      ? CHECK_FORM.copy(original.title)
      : MESSAGES.add}
  {form}
  {submit}
  {closed}
>
  {#if !edited}<p class="soft">{MESSAGES.text}</p>{/if}
  <Field
    label={CHECK_FORM.display_name}
    path={at('display_name')}
    placeholder={MESSAGES.nameExample}
    dir="auto"
    bind:value={draft.display_name}
  />
  <fieldset>
    <legend>{MESSAGES.schedule}</legend>
    {#each SCHEDULES as value (value)}
      <label class="form-choice">
        <input type="radio" name={id} {value} bind:group={draft.schedule} />
        {MESSAGES[value]}
      </label>
    {/each}
  </fieldset>
  <div class="form-row">
    <Field
      label={MESSAGES[draft.schedule]}
      path={at(draft.schedule)}
      hint={draft.schedule === 'every' ? MESSAGES.everyHint : undefined}
      required
      bind:value={draft[draft.schedule]}
    />
    {#if draft.schedule === 'cron'}
      <Field
        label={MESSAGES.zone}
        path={at('zone')}
        placeholder={defaultZone}
        list="{id}-zones"
        bind:value={draft.zone}
      />
      <datalist id="{id}-zones">
        {#each Intl.supportedValuesOf('timeZone') as value (value)}<option {value}></option>{/each}
      </datalist>
    {/if}
  </div>
  <div class="cluster" role="group" aria-label={MESSAGES.examples}>
    {#each Object.entries(EXAMPLES[draft.schedule]) as [value, label] (value)}
      <button type="button" class="small" onclick={() => (draft[draft.schedule] = value)}>
        {label}
      </button>
    {/each}
  </div>
  {#if hasCron}
    <div role="status" data-next-runs>
      {#if !next.problem}
        <b>{MESSAGES.nextRuns}</b>
        {#each next.latest?.times_ms ?? [] as atMs (atMs)}
          <p class="soft">{timeIn(zone, atMs)}</p>
        {/each}
      {:else if !form.error}
        <p class="form-problem">{failure(next.problem)}</p>
      {/if}
    </div>
  {/if}
  <Field
    label={MESSAGES.grace}
    path={at('grace')}
    placeholder={MESSAGES.graceDefault[draft.schedule]}
    hint={MESSAGES.graceHint}
    bind:value={draft.grace}
  />
  {#if hasTimeout}<Field
      {...MESSAGES.timeout}
      path={at('timeout')}
      bind:value={draft.timeout}
    />{/if}
  <details>
    <summary>{CHECK_FORM.options}</summary>
    <Field
      label={CHECK_FORM.group}
      path={at('group')}
      placeholder={CHECK_FORM.optional}
      dir="auto"
      list="{id}-groups"
      bind:value={draft.group}
    />
    <datalist id="{id}-groups">
      {#each groups as value (value)}<option {value}></option>{/each}
    </datalist>
    <label class="form-choice">
      <input type="checkbox" bind:checked={draft.post_only} />
      {MESSAGES.postOnly}
    </label>
  </details>
</Dialog>

<style>
  .form-row {
    grid-template-columns: repeat(auto-fit, minmax(12rem, 1fr));
  }
</style>
