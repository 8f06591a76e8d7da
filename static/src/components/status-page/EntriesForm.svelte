<!--
  This form chooses the checks and hosts on the status page and their public names. It also sets the
  page's title, logo and options.
-->
<script lang="ts">
  import { untrack, type Snippet } from 'svelte';
  import { jobOf } from '../../lib/alerts/kinds';
  import { targets } from '../../lib/alerts/targets.svelte';
  import { checksVersion, LiveLoader } from '../../lib/checks/live-loader.svelte';
  import { wordsTest } from '../../lib/filter/search-words';
  import { checkTitle, hostTitle } from '../../lib/fleet/display-names.svelte';
  import type { Checks } from '../../lib/generated';
  import { COMBINED, ENTRIES as MESSAGES, NOTES, ORDER } from '../../lib/messages/status-page';
  import { Form, validationError } from '../../lib/settings/form.svelte';
  import { provideForm } from '../../lib/settings/form-context';
  import { settingsOf } from '../../lib/settings/part.svelte';
  import { rebased } from '../../lib/settings/values';
  import {
    checksOf,
    editsFor,
    entriesOf,
    keyOf,
    newRow,
    notesOf,
    rebasedRows,
    rowOf,
    updatedNotes,
    type EntryRow,
  } from '../../lib/status-page/entries';
  import { KEYS, newZone, textIn, valueOf } from '../../lib/status-page/options';
  import { pagesOf, type Page } from '../../lib/status-page/pages';
  import Field from '../../ui/Field.svelte';
  import FormFooter from '../../ui/FormFooter.svelte';
  import CombineDialog from './CombineDialog.svelte';
  import CopyBadge from './CopyBadge.svelte';
  import OrderDialog from './OrderDialog.svelte';
  import PageOptions from './PageOptions.svelte';

  /** `children` is rendered above the list of selectable entries. */
  const { page, children }: { page: Page; children: Snippet } = $props();

  /** The user finds further checks and hosts with the search field. */
  const MAX_LISTED = 10;

  const form = provideForm(new Form());
  const checks = new LiveLoader<Checks>(() => 'checks', checksVersion);

  /** The stored entries, followed by those that the user has ticked since the last save. */
  let rows: EntryRow[] = $state([]);
  let texts: Record<string, string> = $state({});
  let search = $state('');
  let isOrdering = $state(false);
  /** Set while checks are being combined, with the name of the entry if it exists. */
  let combining: { name?: string | undefined } | undefined = $state();

  const dashboardFile = $derived(page.dashboardTable);
  const hasSeveral = $derived(pagesOf(page.part).length > 1);
  const operatorEntries = $derived(entriesOf(page.operatorTable).map(rowOf));

  /** The stored values on which `rows` and `texts` are based. */
  let opened = { rows: [] as EntryRow[], texts: {} };

  // When the file changes, as it does after a conflict, keep what the user has changed.
  $effect.pre(() => {
    const newest = {
      rows: entriesOf(dashboardFile).map(rowOf),
      texts: Object.fromEntries(KEYS.map((key) => [key, textIn(dashboardFile, key)])),
    };
    untrack(() => {
      rows = rebasedRows(opened.rows, rows, structuredClone(newest.rows));
      texts = rebased(opened.texts, texts, { ...newest.texts }) as typeof texts;
    });
    opened = newest;
  });

  const published = $derived(rows.filter((row) => row.published !== undefined));
  const ticked = $derived(new Map(rows.slice(published.length).map((row) => [keyOf(row), row])));
  const others = $derived.by(() => {
    const listed = new Set([...operatorEntries, ...published].map(keyOf));
    return [
      ...(checks.response?.checks ?? []).map(({ name, display_name, group }) =>
        newRow('check', name, display_name, group),
      ),
      ...targets.hosts.toSorted().map((host) => newRow('host', host, hostTitle(host))),
    ].filter((row) => !listed.has(keyOf(row)));
  });
  const matches = $derived(wordsTest(search));
  const matching = $derived(
    others.filter(({ subject, name, group }) => matches([subject, name, group])),
  );
  /** A ticked row keeps its position, and stays visible when the search no longer matches it. */
  const listedRows = $derived.by(() => {
    const found = matching.slice(0, MAX_LISTED).map((row) => ticked.get(keyOf(row)) ?? row);
    return [...[...ticked.values()].filter((row) => row.isShown && !found.includes(row)), ...found];
  });
  const shown = $derived(rows.filter(({ isShown }) => isShown));
  const lostNotes = $derived(
    notesOf(dashboardFile).length - updatedNotes(notesOf(dashboardFile), rows).length,
  );
  const lostEntries = $derived(published.flatMap((row) => (row.isShown ? [] : [row.name])));
  const turnsOff = $derived(operatorEntries.length + shown.length === 0 && published.length > 0);

  function tick(row: EntryRow, isShown: boolean) {
    if (rows.includes(row)) row.isShown = isShown;
    else rows.push({ ...row, isShown });
    // Ticking shifts the entries' indices, so an earlier error would point at the wrong field.
    form.error = undefined;
  }

  /** The server's errors number the entries across both files, starting with the operator's. */
  const pathOf = (row: EntryRow, key: string) =>
    page.path('show', String(operatorEntries.length + shown.indexOf(row)), key);

  const rules = settingsOf('rules');
  /** The time zone that a new page gets with its first save. The times of any other must not move. */
  const firstZone = $derived.by(() => {
    const isSet = (key: string) => page.part.value(page.path(key)) !== undefined;
    if ((page.part.state?.revision && !hasSeveral) || ['show', 'note', 'time_zone'].some(isSet))
      return '';
    const zone = newZone(rules);
    return zone === 'UTC' ? '' : zone;
  });

  const edits = $derived.by(() => {
    const typed = KEYS.map((key) => ({ key, text: (texts[key] ?? '').trim() }));
    const changed = typed.filter(({ key, text }) => text !== textIn(dashboardFile, key).trim());
    return [
      ...editsFor(dashboardFile, rows),
      ...changed.map(({ key, text }) => ({ path: [key], value: valueOf(key, text) })),
    ];
  });

  async function submit(event: SubmitEvent) {
    event.preventDefault();
    await form.run(() => {
      if (edits.length === 0) throw validationError([], MESSAGES.unchanged);
      if (firstZone && !texts.time_zone?.trim()) texts.time_zone = firstZone;
      return page.change(edits);
    });
  }
</script>

{#snippet tools()}
  <div class="cluster">
    <button type="button" onclick={() => (combining = {})}>{COMBINED.heading}…</button>
    {#if published.length > 1}<button type="button" onclick={() => (isOrdering = true)}>
        {ORDER.heading}…
      </button>{/if}
  </div>
{/snippet}

<form class="form" onsubmit={submit}>
  <PageOptions {page} {form} {firstZone} bind:texts>
    {#if !hasSeveral}{@render tools()}{/if}
  </PageOptions>
  {@render children()}
  <p class="soft">
    {page.isPrivate && texts.private !== 'false' ? MESSAGES.privateWarning : MESSAGES.warning}
  </p>
  {#if hasSeveral}{@render tools()}{/if}
  {#if others.length > MAX_LISTED}
    <Field
      label={MESSAGES.search}
      type="search"
      onkeydown={(event: KeyboardEvent) => {
        // Enter in the search field must not submit the form and publish the page.
        if (event.key === 'Enter') event.preventDefault();
      }}
      bind:value={search}
    />
  {/if}
  <ul class="card entries">
    {#each [...published, ...listedRows] as row (`${keyOf(row)} ${row.published ?? ''}`)}
      {const title = $derived(
        row.kind === 'host'
          ? hostTitle(row.subject)
          : checksOf(row.source)
              .map((name) => checkTitle(name))
              .join(', '),
      )}
      <li>
        <label class="form-choice">
          <input
            type="checkbox"
            checked={row.isShown}
            onchange={({ currentTarget }) => {
              tick(row, currentTarget.checked);
            }}
          />
          <bdi>{title}</bdi>
          <small>{MESSAGES.kinds[jobOf(row.source.check ?? '') ? 'job' : row.kind]}</small>
        </label>
        {#if row.kind === 'checks'}
          <button type="button" class="small" onclick={() => (combining = { name: row.published })}>
            {NOTES.edit}
          </button>
        {/if}
        {#if row.published !== undefined && row.isShown}<CopyBadge
            {page}
            name={row.published}
          />{/if}
        {#if row.isShown}
          <div class="form-row" role="group" aria-label={title}>
            <Field label={MESSAGES.name} path={pathOf(row, 'name')} bind:value={row.name} />
            <Field
              label={MESSAGES.group}
              path={pathOf(row, 'group')}
              placeholder={MESSAGES.optional}
              bind:value={row.group}
            />
          </div>
        {/if}
      </li>
    {/each}
  </ul>
  {#if matching.length > MAX_LISTED}
    <p class="soft">{MESSAGES.others(matching.length - MAX_LISTED)}</p>
  {:else if matching.length === 0 && search !== ''}
    <p class="soft">{MESSAGES.noMatch}</p>
  {/if}
  {#if lostEntries.length > 0}<p class="callout">{MESSAGES.lostEntries(lostEntries)}</p>{/if}
  {#if lostNotes > 0}<p class="callout">{MESSAGES.lostNotes(lostNotes)}</p>{/if}
  <FormFooter {form} hasChanges={() => edits.length > 0}>
    <button type="submit" class="primary" aria-disabled={form.isBusy}>
      {turnsOff ? MESSAGES.turnOff : MESSAGES.publish}
    </button>
  </FormFooter>
</form>
{#if isOrdering}<OrderDialog {page} closed={() => (isOrdering = false)} />{/if}
{#if combining}
  <CombineDialog
    {page}
    checks={checks.response?.checks ?? []}
    entry={entriesOf(dashboardFile).find(({ name }) => name === combining?.name)}
    closed={() => (combining = undefined)}
  />
{/if}

<style>
  form {
    background: var(--ground);
  }

  li {
    padding-block: 0.4rem;
  }

  li .form-row {
    flex: 2 1 18rem;
    padding-bottom: 0.25rem;
  }
</style>
