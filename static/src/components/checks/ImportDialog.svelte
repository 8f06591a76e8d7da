<!--
  This dialog imports checks and jobs from another monitoring tool. The user first supplies a file,
  and then chooses from a preview what to import.
-->
<script lang="ts">
  import {
    checkNames,
    preview,
    save,
    sourceOf,
    withValues,
    type ImportRow,
  } from '../../lib/checks/importing';
  import { manualLink } from '../../lib/manual/link';
  import { IMPORT as MESSAGES } from '../../lib/messages/check-import';
  import { Form, validationError } from '../../lib/settings/form.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import TextAreaField from '../../ui/TextAreaField.svelte';
  import ImportedPages from '../status-page/ImportedPages.svelte';

  const { closed }: { closed: (isDone: boolean) => void } = $props();

  const form = new Form();
  let input: HTMLInputElement | undefined = $state();
  let text = $state('');
  let shown: Awaited<ReturnType<typeof preview>> | undefined = $state();
  /** The values that the user has entered for the environment variables in `text`. */
  let values: Record<string, string> = $state({});
  /** The `values` from which the current preview was made, as JSON. */
  let used = '';

  const rows = $derived(shown?.rows ?? []);
  const chosen = $derived(
    [...rows, ...(shown?.pageRows ?? [])].filter((row) => row.isChosen).length,
  );
  const count = (kind: ImportRow['kind']) => rows.filter((row) => row.kind === kind).length;

  async function convert(source: File | string) {
    if (typeof source === 'string') text = source;
    if (source === '') throw validationError([], MESSAGES.empty);
    const result = await preview(typeof source === 'string' ? withValues(source, values) : source);
    values = { ...Object.fromEntries(result.variables.map((name) => [name, ''])), ...values };
    shown = result;
    used = JSON.stringify(values);
  }

  function pick({ currentTarget }: { currentTarget: HTMLInputElement }) {
    const files = [...(currentTarget.files ?? [])];
    // Clear the input, so that picking the same file again fires another change event.
    currentTarget.value = '';
    void form.run(async () => convert(await sourceOf(files)));
  }

  async function submit() {
    if (shown === undefined || used !== JSON.stringify(values))
      return convert(text).then(() => false);
    if (chosen === 0) throw validationError([], MESSAGES.nothing);
    await save(rows, shown.pageRows);
    return true;
  }

  /** Describes a row of the preview. URLs are shown without their credentials and query. */
  function about({ kind, table = {} }: ImportRow): string {
    const url = typeof table.url === 'string' ? table.url : '';
    const target = url.replace(/\/\/.*@/, '//').replace(/[?#].*/, '');
    const parts = [MESSAGES.kinds[kind], target, table.every, table.cron];
    return [...parts, table.enabled === false && MESSAGES.paused].filter(Boolean).join(' · ');
  }
</script>

<Dialog
  heading={MESSAGES.heading}
  submitLabel={shown ? MESSAGES.submit(chosen) : MESSAGES.preview}
  {form}
  {submit}
  {closed}
>
  {#if shown === undefined}
    <p>
      {MESSAGES.text}
      <a href={manualLink('check-import')} target="_blank">{MESSAGES.manual}</a>
    </p>
    <div class="cluster">
      <input type="file" multiple hidden bind:this={input} onchange={pick} />
      <button type="button" onclick={() => input?.click()}>{MESSAGES.choose}</button>
      <span class="soft" role="status">{form.isBusy ? MESSAGES.reading : ''}</span>
    </div>
    <TextAreaField label={MESSAGES.paste} rows={6} spellcheck="false" bind:value={text} />
  {:else}
    <p
      tabindex="-1"
      {@attach (summary: HTMLElement) => {
        summary.focus();
      }}
    >
      <b>{MESSAGES.found(shown.tool, count('check'), count('job'), shown.left_out)}</b>
    </p>
    {#if Object.keys(values).length > 0}
      <p>{MESSAGES.variables}</p>
      {#each Object.keys(values) as name (name)}
        <Field
          label={name}
          bind:value={() => values[name] ?? '', (value: string) => (values[name] = value)}
        />
      {/each}
      <div class="cluster">
        <button type="button" onclick={() => form.run(() => convert(text))}>
          {MESSAGES.useValues}
        </button>
      </div>
    {/if}
    {#if shown.pageRows.length > 0}
      <ImportedPages names={checkNames(rows)} bind:pages={shown.pageRows} />
      <h3>{MESSAGES.checks}</h3>
    {/if}
    <ul class="card entries">
      {#each rows as row (row.name)}
        <li data-entry={row.name}>
          <div>
            <label class="form-choice">
              <input
                type="checkbox"
                disabled={row.table === undefined || row.isSaved || row.problem !== ''}
                bind:checked={row.isChosen}
              /><b><bdi>{row.title}</bdi></b>
            </label>
            <p class="soft small">{about(row)}</p>
            {#if row.isSaved}
              <p>{MESSAGES.saved}</p>
            {:else if row.problem}
              <p class="form-problem">{row.problem}</p>
            {:else if row.table === undefined}
              <p class="callout small">{MESSAGES.outside}</p>
            {:else if row.freeName !== row.name}
              <p class="callout small">{MESSAGES.conflict(row.name, row.freeName)}</p>
            {/if}
            {#each row.notes as note, index (index)}<p class="callout small">{note}</p>{/each}
          </div>
        </li>
      {/each}
    </ul>
    <details open>
      <summary>{MESSAGES.notes}</summary>
      <ul class="notes small">
        {#each shown.notes as note, index (index)}<li>{note}</li>{/each}
      </ul>
    </details>
  {/if}
  {#snippet actions()}
    {#if shown}
      <button type="button" onclick={() => ([shown, values] = [undefined, {}])}>
        {MESSAGES.back}
      </button>
    {/if}
  {/snippet}
</Dialog>

<style>
  .entries p {
    margin-block: var(--gap-small) 0;
  }

  .notes {
    padding-left: var(--padding);
    overflow-wrap: anywhere;
  }
</style>
