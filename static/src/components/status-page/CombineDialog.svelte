<!-- This dialog adds an entry of several checks to a status page, or changes its checks. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { wordsTest } from '../../lib/filter/search-words';
  import { checkTitle } from '../../lib/fleet/display-names.svelte';
  import type { Check } from '../../lib/generated';
  import { COMBINED, ENTRIES } from '../../lib/messages/status-page';
  import { validationError } from '../../lib/settings/form.svelte';
  import { checksOf, type StatusEntry } from '../../lib/status-page/entries';
  import type { Page } from '../../lib/status-page/pages';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import SelectField from '../../ui/SelectField.svelte';

  interface Props {
    page: Page;
    checks: readonly Check[];
    entry: StatusEntry | undefined;
    closed: () => void;
  }
  const { page, checks, entry, closed }: Props = $props();

  const MAX_LISTED = 10;

  const edited = untrack(() => entry);
  const stored = checksOf(edited ?? {});
  let name = $state(edited?.name ?? '');
  let chosen = $state(stored);
  let needed = $state(String(edited?.needed ?? ''));
  let search = $state('');

  const all = $derived([
    ...new Set([...stored, ...checks.filter((one) => !one.domain).map((one) => one.name)]),
  ]);
  const found = $derived(
    all.filter((one) => wordsTest(search)([one, checkTitle(one)])).slice(0, MAX_LISTED),
  );
  /** The empty text stands for all checks. */
  const counts = $derived(['', ...chosen.slice(1).map((_, index) => String(index + 1))]);
  const count = $derived(counts.includes(needed) ? needed : '');

  function tick(check: string, isTicked: boolean) {
    chosen = all.filter((one) => (one === check ? isTicked : chosen.includes(one)));
  }

  async function submit() {
    if (chosen.length < 2) throw validationError([], COMBINED.tooFew);
    const value = {
      ...edited,
      name: name.trim(),
      checks: chosen,
      needed: Number(count) || undefined,
    };
    await page.change([{ path: ['show'], entry: edited ?? {}, value }]);
  }
</script>

<Dialog heading={COMBINED.heading} submitLabel={ENTRIES.publish} {submit} {closed}>
  <p>{COMBINED.help}</p>
  {#if !edited}<Field
      label={ENTRIES.name}
      path={page.path('show', '*', 'name')}
      required
      bind:value={name}
    />{/if}
  {#if all.length > MAX_LISTED}
    <Field
      label={COMBINED.search}
      type="search"
      onkeydown={(event: KeyboardEvent) => {
        if (event.key === 'Enter') event.preventDefault();
      }}
      bind:value={search}
    />
  {/if}
  <fieldset>
    <legend>{ENTRIES.kinds.checks}</legend>
    {#each all.filter((one) => found.includes(one) || chosen.includes(one)) as value (value)}
      <label class="form-choice">
        <input
          type="checkbox"
          {value}
          bind:checked={
            () => chosen.includes(value),
            (isTicked: boolean) => {
              tick(value, isTicked);
            }
          }
        /><bdi>{checkTitle(value)}</bdi>
      </label>
    {/each}
  </fieldset>
  <SelectField
    label={COMBINED.needed}
    options={counts}
    textOf={COMBINED.count}
    bind:value={() => count, (value: string) => (needed = value)}
  />
</Dialog>
