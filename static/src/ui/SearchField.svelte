<!-- This is the search field above a list. Other attributes are passed to its input. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { HTMLInputAttributes } from 'svelte/elements';
  import { isShortcut } from '../lib/keyboard';
  import Icon from './Icon.svelte';

  interface Props extends HTMLInputAttributes {
    label: string;
    /** A help button or suggestions, which are positioned relative to the field. */
    children?: Snippet;
  }
  const { label, children, ...others }: Props = $props();

  let input: HTMLInputElement;

  export function focus() {
    input.focus();
  }

  function focusOnSlash(event: KeyboardEvent) {
    if (event.key !== '/' || !isShortcut(event)) return;
    event.preventDefault();
    input.focus();
    input.select();
  }
</script>

<svelte:document onkeydown={focusOnSlash} />

<div>
  <Icon name="search" />
  <input
    type="search"
    aria-label={label}
    aria-keyshortcuts="/"
    placeholder={label}
    autocomplete="off"
    autocapitalize="off"
    spellcheck="false"
    {...others}
    bind:this={input}
  />
  {@render children?.()}
</div>

<style>
  div {
    position: relative;
    display: flex;
    flex: 1 1 12rem;
    align-items: center;

    > :global(:is(svg, button)) {
      position: absolute;
      color: var(--ink-soft);
    }

    > :global(svg) {
      left: 0.6rem;
    }

    > :global(button) {
      right: 0.2rem;
    }

    @media (width > 40rem) {
      max-width: 22rem;
    }
  }

  input {
    width: 100%;
    padding-inline: 2rem;
  }
</style>
