<!-- These tabs link to the parts of a view. They wrap, so that none is hidden on a phone. -->
<script lang="ts" module>
  import type { Tone } from './tone';

  export interface Tab {
    readonly text: string;
    readonly href: string;
    readonly isCurrent: boolean;
    readonly count?: string | undefined;
    /** Marks a tab that needs attention. `meaning` explains the mark to screen readers. */
    readonly mark?:
      { readonly tone: Tone; readonly meaning: string; readonly count?: number } | undefined;
  }
</script>

<script lang="ts">
  import Badge from './Badge.svelte';
  import Shape from './Shape.svelte';

  const { label, tabs }: { label: string; tabs: readonly Tab[] } = $props();
</script>

<nav aria-label={label}>
  {#each tabs as { text, href, isCurrent, count, mark }, position (position)}
    <a {href} aria-current={isCurrent ? 'page' : undefined}>
      {text}
      {#if count}<small>{count}</small>{/if}
      {#if mark}
        {#if mark.count}
          <Badge tone={mark.tone} isCount>{mark.count}</Badge>
        {:else}
          <Shape tone={mark.tone} isColoured />
        {/if}
        <span class="unseen">{mark.meaning}</span>
      {/if}
    </a>
  {/each}
</nav>

<style>
  nav {
    display: flex;
    flex-wrap: wrap;
    border-bottom: 1px solid var(--line-strong);

    @media (width <= 40rem) {
      font-size: var(--text-small);
    }
  }

  a {
    position: relative;
    display: flex;
    gap: 0.35rem;
    align-items: center;
    margin-bottom: -1px;
    padding: 0.45rem clamp(0.5rem, 1vw, 0.8rem);
    font-weight: 550;
    color: var(--ink-soft);
    text-decoration: none;
    border-bottom: 2px solid transparent;
    outline-offset: -2px;
  }

  a:hover,
  [aria-current] {
    color: var(--ink);
  }

  [aria-current] {
    border-color: var(--accent);
  }
</style>
