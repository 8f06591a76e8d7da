<!-- This header of a settings section has its heading, one line of help, and its main buttons. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { SETTINGS } from '../../lib/messages/settings';

  interface Props {
    heading: string;
    help?: string;
    /** A link to the manual, built with `manualLink`. */
    manual?: string | undefined;
    children?: Snippet;
  }
  const { heading, help = '', manual, children }: Props = $props();

  let element: HTMLElement;

  /** Focuses the heading. Parents call this after removing the row that had the focus. */
  export function focus() {
    element.focus();
  }
</script>

<div class="head">
  <h3 tabindex="-1" bind:this={element}>{heading}</h3>
  {#if children}<div class="cluster">{@render children()}</div>{/if}
  <p class="soft">
    {help}
    {#if manual}<a href={manual} aria-label="{SETTINGS.manual}: {heading}">
        {SETTINGS.manual}
      </a>{/if}
  </p>
</div>

<style>
  .head {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: 0.15rem var(--padding);
    align-items: center;
    margin-top: var(--gap-small);
  }

  h3 {
    outline: none;
  }

  p {
    grid-column: 1;
  }

  a {
    white-space: nowrap;
  }

  .cluster {
    grid-area: 1 / 2 / 3;
  }

  @media (width <= 40rem) {
    .head {
      display: flex;
      flex-wrap: wrap;
      row-gap: 0.35rem;
      justify-content: space-between;
    }

    p {
      width: 100%;
    }
  }
</style>
