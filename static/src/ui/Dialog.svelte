<!-- A modal dialog with a form. It shows an error at the `Field` with its path, and closes on success. -->
<script lang="ts">
  import { onDestroy, untrack, type Snippet } from 'svelte';
  import { FORM } from '../lib/messages/settings';
  import { Form, provideForm } from '../lib/settings/form.svelte';
  import { pinRevisions } from '../lib/settings/part.svelte';
  import FormProblem from './FormProblem.svelte';
  import TemporaryNote from './TemporaryNote.svelte';

  interface Props {
    heading: string;
    /** Throws `RequestError` to refuse; `false` keeps the dialog open. Without it, it only closes. */
    submit?: (() => unknown) | undefined;
    submitLabel?: string;
    /** For an action that cannot be undone. */
    isDangerous?: boolean;
    /** One's own, to `run` other requests whose refusals are shown likewise. */
    form?: Form;
    /** Called when the dialog is closed, with whether `submit` succeeded. */
    closed: (isDone: boolean) => void;
    children: Snippet;
    /** Further buttons. */
    actions?: Snippet;
    /** Of the button that only closes it. */
    closeLabel?: string;
  }
  const {
    heading,
    submit,
    submitLabel = FORM.save,
    isDangerous = false,
    form = new Form(),
    closed,
    children,
    actions,
    closeLabel = submit ? FORM.cancel : FORM.close,
  }: Props = $props();

  const id = $props.id();
  let dialog: HTMLDialogElement | undefined = $state();
  let isDone = false;

  provideForm(untrack(() => form));
  onDestroy(pinRevisions());

  async function submitted(event: SubmitEvent) {
    event.preventDefault();
    await form.run(async () => {
      isDone = (await submit?.()) !== false;
      if (isDone) dialog?.close();
    });
  }

  $effect(() => dialog?.showModal());
</script>

<dialog
  class="form-dialog"
  aria-labelledby={id}
  onclose={() => {
    closed(isDone);
  }}
  bind:this={dialog}
>
  <form class="form" onsubmit={submitted}>
    <h2 {id}>{heading}</h2>
    {@render children()}
    {#if submit && !isDangerous}<TemporaryNote />{/if}
    <FormProblem {form} />
    <div class="cluster">
      {#if submit}
        <button type="submit" class="primary" class:danger={isDangerous} aria-disabled={form.isBusy}
          >{submitLabel}</button
        >
      {/if}
      {@render actions?.()}
      <button type="button" onclick={() => dialog?.close()}>{closeLabel}</button>
    </div>
  </form>
</dialog>

<style>
  dialog {
    width: min(34rem, 100% - 1.5rem);
    max-width: none;
    padding: 1.25rem;
    font-size: var(--text);
    font-weight: 400;
    color: var(--ink);
    text-align: left;
    white-space: normal;
    background: var(--surface);
    border: 1px solid var(--line-strong);
    border-radius: var(--radius);
    box-shadow: var(--shadow);
  }

  dialog::backdrop {
    background: #0007;
  }
</style>
