<!--
  This is the modal dialog that all forms use. It closes when `submit` succeeds. Otherwise it shows
  the error at the `Field` whose `path` the error names, or else above the buttons.
-->
<script lang="ts">
  import { onDestroy, untrack, type Snippet } from 'svelte';
  import { FORM } from '../lib/messages/settings';
  import { Form, provideForm } from '../lib/settings/form.svelte';
  import { pinRevisions } from '../lib/settings/part.svelte';
  import FormProblem from './FormProblem.svelte';
  import TemporaryNote from './TemporaryNote.svelte';

  interface Props {
    heading: string;
    /**
     * Saves the form. It throws a `RequestError` to show an error, or returns `false` to keep the
     * dialog open. Without `submit`, the dialog has no submit button.
     */
    submit?: (() => unknown) | undefined;
    submitLabel?: string;
    /** Styles the submit button for an action that cannot be undone. */
    isDangerous?: boolean;
    /** Pass a `Form` to `run` further requests whose errors this dialog should show. */
    form?: Form;
    /** Called when the dialog closes. `isDone` says whether `submit` succeeded. */
    closed: (isDone: boolean) => void;
    children: Snippet;
    /** Further buttons, between the submit button and the close button. */
    actions?: Snippet;
    /** The label of the button that closes the dialog without submitting. */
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
