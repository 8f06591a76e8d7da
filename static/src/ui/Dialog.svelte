<!--
  This is the modal dialog that all forms use. It closes when `submit` succeeds. Otherwise it shows
  the error at the `Field` whose `path` the error names, or else above the buttons. It asks before
  it closes with unsaved changes.
-->
<script lang="ts">
  import { onDestroy, untrack, type Snippet } from 'svelte';
  import { FORM } from '../lib/messages/settings';
  import { Form } from '../lib/settings/form.svelte';
  import { provideForm } from '../lib/settings/form-context';
  import { pinRevisions } from '../lib/settings/part.svelte';
  import FormFooter from './FormFooter.svelte';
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
  let footer: { askBefore: (leave: () => void) => void };
  let isDone = false;
  /** The controls' values just before the first input. Until then, they may still be loading. */
  let initialValues: string | undefined;
  let hasInput = false;

  provideForm(untrack(() => form));
  onDestroy(pinRevisions());

  async function submitted(event: SubmitEvent) {
    event.preventDefault();
    await form.run(async () => {
      isDone = (await submit?.()) !== false;
      if (isDone) dialog?.close();
    });
  }

  function values(): string {
    const controls = dialog?.querySelectorAll<HTMLInputElement>('input, select, textarea') ?? [];
    return JSON.stringify([...controls].map(({ value, checked }) => [value, checked]));
  }

  function rememberValues() {
    if (!hasInput) initialValues = values();
  }

  const canSave = $derived(submit !== undefined && !isDangerous);
  const hasChanges = () => canSave && !isDone && hasInput && values() !== initialValues;

  // A dialog that stays open after saving has no submit button then, and may get one again.
  $effect(() => {
    if (!canSave) hasInput = false;
  });

  function close(event: Event) {
    event.preventDefault();
    footer.askBefore(() => dialog?.close());
  }

  $effect(() => dialog?.showModal());
</script>

<!-- Escape is handled as a key, because browsers let a page cancel only the first `cancel`. -->
<dialog
  class="form-dialog"
  aria-labelledby={id}
  onclose={() => {
    closed(isDone);
  }}
  oncancel={(event) => {
    // A file input also fires `cancel`, when its picker is dismissed.
    if (event.target === dialog) close(event);
  }}
  onkeydown={(event) => {
    if (event.key === 'Escape' && !event.isComposing && hasChanges()) close(event);
  }}
  onkeydowncapture={rememberValues}
  onpointerdowncapture={rememberValues}
  onbeforeinputcapture={rememberValues}
  oninput={() => (hasInput = initialValues !== undefined)}
  bind:this={dialog}
>
  <form class="form" onsubmit={submitted}>
    <h2 {id}>{heading}</h2>
    {@render children()}
    {#if canSave}<TemporaryNote />{/if}
    <FormFooter {form} {hasChanges} bind:this={footer}>
      {#if submit}
        <button
          type="submit"
          class={['primary', { danger: isDangerous }]}
          aria-disabled={form.isBusy}
        >
          {submitLabel}
        </button>
      {/if}
      {@render actions?.()}
      <button type="button" onclick={close}>{closeLabel}</button>
    </FormFooter>
  </form>
</dialog>

<style>
  dialog {
    --bottom-bar: 0px;
    --form-padding: 1.25rem;
    width: min(34rem, 100% - 1.5rem);
    max-width: none;
    padding: var(--form-padding) var(--form-padding) 0;
    overscroll-behavior: contain;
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

  form {
    background: inherit;
  }

  dialog::backdrop {
    background: #0007;
  }
</style>
