<!-- This dialog adds a check on the hub, copies one, or edits one that was added in the dashboard. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { draftOf, draftOfCopy, kindOf, targetOf, withoutScheme } from '../../lib/checks/draft';
  import { fieldsOf, fits, protocolOf, PROTOCOLS, type CheckKind } from '../../lib/checks/fields';
  import { copyOf, hubChecks, save, test, type HubCheck } from '../../lib/checks/saving';
  import type { Checks, CheckTrial } from '../../lib/generated';
  import { Loader } from '../../lib/loader.svelte';
  import { CHECK_FORM as MESSAGES, CHECK_TEST } from '../../lib/messages/check-form';
  import { FORM } from '../../lib/messages/settings';
  import { Form, validationError } from '../../lib/settings/form.svelte';
  import { PARTS } from '../../lib/settings/part.svelte';
  import { isMasked } from '../../lib/settings/values';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import CheckField from './CheckField.svelte';
  import TestResult from './TestResult.svelte';

  interface Props {
    check?: HubCheck | undefined;
    /** The check to copy. */
    original?: HubCheck;
    /** Called with the name of the check once it is saved. */
    stored?: (name: string) => void;
    closed: (isDone: boolean) => void;
  }
  const { check, original, stored, closed }: Props = $props();

  const id = $props.id();
  const part = PARTS.checks;
  const edited = untrack(() => check);
  const copied = untrack(() => original);
  const base = copied ? copyOf(copied) : edited;
  // Without a display name, the copy is named after its address, like a new check.
  const copy =
    copied &&
    draftOfCopy(copied.table, copied.table.display_name ? MESSAGES.copyName(copied.title) : '');
  let draft = $state(copy?.draft ?? draftOf(edited?.table));
  /** The secrets of the original, for which saving asks once. */
  let unasked = copy?.lacking ?? [];

  const running = new Loader<Checks>(() => 'checks');
  const others = $derived(running.response?.checks ?? []);
  const checksOfHub = $derived(hubChecks(part));
  const groups = $derived(
    new Set(
      [...others, ...checksOfHub.map(({ table }) => table)].flatMap(({ group }) => group ?? []),
    ),
  );
  const isTyped = ({ name }: { name: string }) => name === draft.texts.display_name?.trim();
  const joins = $derived(!edited && others.some(isTyped) && !checksOfHub.some(isTyped));

  const target = targetOf((copied ?? edited)?.table ?? {});
  const isKept = $derived(isMasked(edited?.table.url) && draft.kind === kindOf(target));
  const firstFields = $derived(fieldsOf('first', draft.kind));
  const at = (key: string) => ['check', '*', key];

  function type(address: string) {
    draft.address = address;
    draft.kind = kindOf(address) ?? draft.kind;
  }

  /**
   * The address as it was typed, with its scheme. Choosing another kind of check removes the
   * scheme, and choosing the original kind again restores it.
   */
  let typed = '';

  function choose(kind: CheckKind) {
    if (kindOf(draft.address) !== undefined) typed = draft.address;
    const rest = withoutScheme(draft.address);
    draft.kind = kind;
    draft.address = kindOf(typed) === kind && withoutScheme(typed) === rest ? typed : rest;
  }

  const form = new Form();
  let testButton: HTMLElement | undefined = $state();
  let lastTest: { of: string; result: CheckTrial | 'running'; hasAsked?: true } | undefined =
    $state();
  /** Identifies the values that affect a test. Its result is hidden once they change. */
  const values = $derived(
    JSON.stringify({ ...draft, texts: { ...draft.texts, display_name: '', group: '' } }),
  );
  const tested = $derived(lastTest?.of === values ? lastTest : undefined);

  async function runTest() {
    const of = values;
    let result: CheckTrial | undefined;
    lastTest = { of, result: 'running' };
    try {
      result = await test(part, draft, base);
    } finally {
      lastTest = result && { of, result };
    }
  }

  function useScheme(scheme: string) {
    type(`${scheme}://${withoutScheme(draft.address).trim()}`);
    testButton?.focus();
    return form.run(runTest);
  }

  async function submit() {
    const lacking = unasked.find(({ key }) => fits(key, draft.kind) && !draft.secrets[key]);
    if (lacking) {
      unasked = unasked.filter((field) => field !== lacking);
      throw validationError(['check', '', lacking.key], MESSAGES.secretAgain);
    }
    // Only the checker can find out whether a domain's registry publishes its date.
    const needsTest = draft.kind === 'domain' && !draft.texts.expires && part.state?.is_present;
    if (needsTest && !tested) await runTest();
    if (typeof tested?.result === 'object' && tested.result.verdict !== 'up' && !tested.hasAsked) {
      tested.hasAsked = true;
      return false;
    }
    const name = await save(part, draft, base);
    stored?.(name);
    return true;
  }
</script>

<Dialog
  heading={edited
    ? MESSAGES.edit(edited.title)
    : copied
      ? MESSAGES.copy(copied.title)
      : MESSAGES.add}
  {submit}
  {form}
  submitLabel={tested?.hasAsked ? CHECK_TEST.saveAnyway : FORM.save}
  {closed}
>
  <Field
    label={MESSAGES.address}
    path={at('url')}
    inputmode="url"
    onfocus={({ currentTarget }: { currentTarget: HTMLInputElement }) => {
      if (copied && currentTarget.value === target) currentTarget.select();
    }}
    placeholder={isKept || copied ? target : protocolOf(draft.kind)?.example}
    hint={isKept ? MESSAGES.hiddenAddress : protocolOf(draft.kind)?.hint}
    bind:value={() => draft.address, type}
  />
  {#if draft.kind === 'http' && (isKept || /\/./.test(withoutScheme(draft.address)))}
    <label class="form-choice">
      <input type="checkbox" bind:checked={draft.hasSecretPath} />
      {MESSAGES.secretPath}
    </label>
  {/if}
  {#if copy && (copy.lacking.length > 0 || isMasked(copied.table.url))}
    <p class="callout">
      {MESSAGES.secretsAgain([
        ...(isMasked(copied.table.url) ? [MESSAGES.address] : []),
        ...copy.lacking.map(({ label }) => label),
      ])}
    </p>
  {/if}
  <fieldset>
    <legend>{MESSAGES.kind}</legend>
    {#each PROTOCOLS as { kind, label } (kind)}
      <label class="form-choice">
        <input
          type="radio"
          name={id}
          checked={kind === draft.kind}
          onchange={() => {
            choose(kind);
          }}
        />
        {label}
      </label>
    {/each}
  </fieldset>
  <div class="form-row">
    {#each fieldsOf('top', draft.kind) as { key, label } (key)}
      <Field
        {label}
        path={at(key)}
        placeholder={key === 'group' ? MESSAGES.optional : (edited?.name ?? MESSAGES.optional)}
        dir="auto"
        list={key === 'group' ? `${id}-groups` : undefined}
        bind:value={() => draft.texts[key] ?? '', (text: string) => (draft.texts[key] = text)}
      />
    {/each}
  </div>
  <datalist id="{id}-groups">
    {#each groups as group (group)}<option value={group}></option>{/each}
  </datalist>
  {#if joins}<p class="callout">{MESSAGES.joins}</p>{/if}
  {#if firstFields.length > 0}
    <div class="fields">
      {#each firstFields as field (field.key)}<CheckField {field} bind:draft />{/each}
    </div>
  {/if}
  {#each ['options', 'request'] as const as section (section)}
    {const fields = $derived(fieldsOf(section, draft.kind))}
    {#if fields.length > 0}
      <details open={copy?.lacking.some((field) => field.section === section)}>
        <summary>{MESSAGES[section]}</summary>
        <div class="fields">
          {#each fields as field (field.key)}<CheckField {field} bind:draft />{/each}
        </div>
      </details>
    {/if}
  {/each}
  {#snippet actions()}
    <button
      type="button"
      aria-disabled={form.isBusy}
      onclick={() => form.run(runTest)}
      bind:this={testButton}
    >
      {CHECK_TEST.test}
    </button>
    <TestResult
      result={tested?.result}
      asks={tested?.hasAsked ?? false}
      useScheme={draft.address === '' ? undefined : useScheme}
    />
  {/snippet}
</Dialog>

<style>
  .fields {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: var(--gap-small) var(--gap);
  }
</style>
