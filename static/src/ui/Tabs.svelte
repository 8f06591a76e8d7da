<!-- These tabs link to the parts of a view. They stay in one row, which scrolls sideways. -->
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
  import Icon from './Icon.svelte';
  import Shape from './Shape.svelte';

  const { label, tabs }: { label: string; tabs: readonly Tab[] } = $props();

  let nav: HTMLElement;
  let width = $state(0);
  /** Whether tabs are hidden on either side. That edge then fades out, and gets an arrow. */
  let hidden = $state({ before: false, after: false });

  const current = $derived(tabs.findIndex(({ isCurrent }) => isCurrent));

  function measure({ scrollLeft, scrollWidth, clientWidth }: HTMLElement) {
    hidden = { before: scrollLeft > 1, after: scrollLeft + clientWidth < scrollWidth - 1 };
  }

  // Centre the current tab. `scrollIntoView` would also scroll the page.
  $effect(() => {
    const tab = nav.querySelectorAll('a')[current];
    if (tab && width > 0) nav.scrollLeft = tab.offsetLeft - (width - tab.offsetWidth) / 2;
  });

  $effect(() => {
    if (tabs.length > 0 && width > 0) measure(nav);
  });
</script>

<div>
  <nav
    aria-label={label}
    bind:this={nav}
    bind:clientWidth={width}
    onscroll={({ currentTarget }) => {
      measure(currentTarget);
    }}
  >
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
  {#if hidden.before}<i class="left"><Icon name="left" /></i>{/if}
  {#if hidden.after}<i class="right"><Icon name="right" /></i>{/if}
</div>

<style>
  div {
    position: relative;
    min-width: 0;

    @media print {
      display: none;
    }
  }

  nav {
    position: relative;
    display: flex;
    overflow-x: auto;
    white-space: nowrap;
    box-shadow: inset 0 -1px var(--line-strong);
    scroll-padding-inline: 3rem;
    scrollbar-width: none;

    /* A mouse cannot swipe. */
    @media (pointer: fine) and (width > 40rem) {
      scrollbar-width: thin;
    }
  }

  i {
    position: absolute;
    inset-block: 0 1px;
    display: flex;
    align-items: center;
    width: 2.5rem;
    color: var(--ink-soft);
    pointer-events: none;
  }

  .left {
    left: 0;
    background: linear-gradient(to right, var(--ground) 35%, transparent);
  }

  .right {
    right: 0;
    justify-content: end;
    background: linear-gradient(to left, var(--ground) 35%, transparent);
  }

  a {
    position: relative;
    display: flex;
    gap: 0.35rem;
    align-items: center;
    padding: 0.45rem clamp(0.6rem, 1vw, 0.8rem);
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
