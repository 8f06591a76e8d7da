<!--
  This dialog sets, tests and removes the heartbeat URL. One from the operator's rules file can only
  be tested.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { TrialResult } from '../../lib/generated';
  import { HEARTBEAT as MESSAGES } from '../../lib/messages/notifications';
  import { Form } from '../../lib/settings/form.svelte';
  import type { Part } from '../../lib/settings/part.svelte';
  import { isHidden, tableAt, type StoredSecret } from '../../lib/settings/values';
  import Dialog from '../../ui/Dialog.svelte';
  import SecretField from '../settings/SecretField.svelte';
  import TestResult from './TestResult.svelte';

  const { part, closed }: { part: Part; closed: () => void } = $props();

  const form = new Form();
  const path = ['heartbeat'];
  const stored = untrack(() => tableAt(part.state?.page, path));
  const storedUrl = isHidden(stored.url) ? stored.url : undefined;
  let url = $state.raw<string | StoredSecret | undefined>(storedUrl);
  let result: TrialResult | 'sending' | undefined = $state.raw();

  const isFromFile = $derived(part.state?.own.heartbeat !== undefined);
  // Saving removes a heartbeat that the operator's file has replaced.
  const edits = $derived([{ path, value: url && !isFromFile ? { ...stored, url } : null }]);
  const submit = $derived(isFromFile && !stored.url ? undefined : () => part.change(edits));

  const type = (typed: typeof url) => ([url, result] = [typed, undefined]);

  async function sendTest() {
    if (form.isBusy) return;
    result = 'sending';
    const trial = async () => (result = await part.trial('[heartbeat]', edits));
    if (!(await form.run(trial))) result = undefined;
  }
</script>

<Dialog heading={MESSAGES.heading} {submit} {form} {closed}>
  {#if isFromFile}
    <p>{MESSAGES.fromFile}</p>
  {:else}
    <SecretField
      {...MESSAGES.url}
      {path}
      required={!stored.url}
      isPlain
      bind:value={() => url, type}
    />
  {/if}
  <TestResult {result} />
  {#snippet actions()}
    <button type="button" aria-disabled={form.isBusy} onclick={sendTest}>{MESSAGES.test}</button>
  {/snippet}
</Dialog>
