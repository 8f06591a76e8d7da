<!--
  This is the last child of a form. It keeps the form's error and buttons in sight, and asks before
  unsaved changes are lost.
-->
<script lang="ts">
  import { onMount, tick, type Snippet } from 'svelte';
  import { FORM } from '../lib/messages/settings';
  import type { Form } from '../lib/settings/form.svelte';
  import { guard } from '../lib/settings/unsaved';
  import FormProblem from './FormProblem.svelte';

  interface Props {
    form: Form;
    hasChanges: () => boolean;
    /** The buttons. */
    children: Snippet;
  }
  const { form, hasChanges, children }: Props = $props();

  const id = $props.id();
  let footer: HTMLElement;
  /** The action that waits for the user's consent, and the element that had the focus before. */
  let question: { leave: () => void; focused: Element | null } | undefined = $state.raw();
  let isDiscarded = false;

  /** Calls `leave`, after asking if there are changes. A second call withdraws the question. */
  export function askBefore(leave: () => void): void {
    if (question) void keep();
    else if (hasChanges()) question = { leave, focused: document.activeElement };
    else leave();
  }

  async function keep() {
    const focused = question?.focused;
    question = undefined;
    await tick();
    if (focused instanceof HTMLElement) focused.focus();
  }

  function discard() {
    isDiscarded = true;
    question?.leave();
    question = undefined;
  }

  function resume() {
    question = undefined;
    isDiscarded = false;
  }

  onMount(() =>
    guard({
      hasChanges: () => !isDiscarded && hasChanges(),
      ask: (leave) => {
        const own = footer.closest('dialog');
        // A dialog would cover the question of a form in the view. It has no changes of its own.
        if (own === null) document.querySelector('dialog')?.close();
        question = {
          focused: question?.focused ?? document.activeElement,
          leave: () => {
            own?.close();
            leave();
          },
        };
      },
    }),
  );
</script>

<svelte:document oninput={resume} onsubmit={resume} />

<div class="form-footer" bind:this={footer}>
  <FormProblem {form} />
  {#if question}
    <div class="cluster" role="group" aria-labelledby={id}>
      <b {id}>{FORM.unsaved}</b>
      <div class="cluster end">
        <button
          type="button"
          class="primary"
          onclick={keep}
          {@attach (button: HTMLElement) => {
            button.focus();
          }}
        >
          {FORM.keep}
        </button>
        <button type="button" class="danger" onclick={discard}>{FORM.discard}</button>
      </div>
    </div>
  {/if}
  <div hidden={question !== undefined}><div class="cluster">{@render children()}</div></div>
</div>

<style>
  .form-footer {
    position: sticky;
    bottom: var(--bottom-bar);
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--gap-small);
    max-height: 60dvh;
    margin: 0 calc(-1 * var(--form-padding, 0px));
    padding: var(--gap) var(--form-padding, 0);
    background: inherit;
    border-top: 1px solid var(--line);
  }

  /* The text for a configuration file can be long. It scrolls, so that the buttons stay visible. */
  .form-footer > :global(:has(code)) {
    min-height: 0;
    overflow-y: auto;
  }
</style>
