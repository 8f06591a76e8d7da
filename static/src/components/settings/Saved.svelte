<!--
  This toast confirms a change, and may offer to undo it. With `isBrief` it closes by itself.
  Otherwise it stays until the user closes it or navigates, or the next toast replaces it.
-->
<script lang="ts">
  import { onMount } from 'svelte';
  import { FORM, SAVED } from '../../lib/messages/settings';
  import { Form } from '../../lib/settings/form.svelte';
  import Icon from '../../ui/Icon.svelte';

  interface Props {
    text: string;
    undo: (() => Promise<unknown>) | undefined;
    isBrief: boolean;
    close: () => void;
  }
  const { text, undo, isBrief, close }: Props = $props();

  const BRIEF_MS = 4_000;

  const form = new Form();
  let isUndone = $state(false);
  /** The text is set after mounting, because screen readers announce only changes to an element. */
  let isAnnounced = $state(false);
  let closer: HTMLButtonElement | null;

  onMount(() => {
    isAnnounced = true;
    const timer = isBrief ? setTimeout(close, BRIEF_MS) : undefined;
    return () => {
      clearTimeout(timer);
    };
  });

  async function takeBack() {
    isUndone = await form.run(() => undo?.());
    if (isUndone) closer?.focus();
  }
</script>

<svelte:window onhashchange={close} />

<div class="screen-only" data-saved>
  <p role="status">
    {isAnnounced ? form.problem || (isUndone ? SAVED.undone : text) : ''}
  </p>
  {#if undo && !isUndone}<button type="button" onclick={takeBack}>{SAVED.undo}</button>{/if}
  <button type="button" aria-label={FORM.close} onclick={close} bind:this={closer}>
    <Icon name="close" />
  </button>
</div>

<style>
  div {
    position: fixed;
    inset: auto 0 calc(var(--bottom-bar, 0px) + var(--padding));
    z-index: 20;
    display: flex;
    align-items: center;
    width: fit-content;
    max-width: calc(100vw - 1.5rem);
    margin-inline: auto;
    padding: 0.25rem 0.4rem 0.25rem 1rem;
    color: var(--ground);
    background: var(--ink);
    border-radius: var(--radius);
  }

  button {
    color: inherit;
    background: none;
    border: 0;
    outline-color: var(--ground);
    outline-offset: -2px;
  }
</style>
