<!-- A form in a dialog. It shows a refusal at the `Field` with its path, and closes on success. -->
<script lang="ts">
  import { onDestroy, untrack, type Snippet } from 'svelte';
  import { Form, provideForm } from '../../lib/settings/form.svelte';
  import { holdRevisions } from '../../lib/settings/part.svelte';
  import { FORM } from '../../lib/words/settings';
  import FormProblem from './FormProblem.svelte';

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
  }: Props = $props();

  const id = $props.id();
  let dialog: HTMLDialogElement | undefined = $state();
  let isDone = false;

  provideForm(untrack(() => form));
  onDestroy(holdRevisions());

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
    <FormProblem {form} />
    <div class="form-buttons">
      {#if submit}
        <button
          type="submit"
          class="primary"
          class:dangerous={isDangerous}
          aria-disabled={form.isBusy}>{submitLabel}</button
        >
      {/if}
      {@render actions?.()}
      <button type="button" class="plain" onclick={() => dialog?.close()}
        >{submit ? FORM.cancel : FORM.close}</button
      >
    </div>
  </form>
</dialog>
