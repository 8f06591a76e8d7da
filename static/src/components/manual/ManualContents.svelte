<!--
  This table of contents lists the manual's chapters and pages, and the headings of the open page.
  On a narrow screen it is collapsed behind a button.
-->
<script lang="ts">
  import { chapters, home, type Page } from 'virtual:manual';
  import { manualLink } from '../../lib/manual/link';
  import { MANUAL } from '../../lib/messages/manual';
  import { link, route } from '../../lib/route.svelte';
  import Icon from '../../ui/Icon.svelte';

  const { name, page }: { name: string; page: Promise<Page> | undefined } = $props();

  /**
   * The URL query at which the contents were expanded. Any navigation creates a new query object,
   * and so collapses them.
   */
  let openedAt: object | undefined = $state.raw();
  const isOpen = $derived(openedAt === route.query);
</script>

<button
  type="button"
  class="screen-only"
  aria-expanded={isOpen}
  onclick={() => (openedAt = isOpen ? undefined : route.query)}
>
  <Icon name="menu" />{MANUAL.contents}
</button>
<nav class={{ open: isOpen }} aria-label={MANUAL.contents}>
  <a href={link('manual')} aria-current={name === home ? 'page' : undefined}>{MANUAL.heading}</a>
  {#each chapters as { title, pages } (title)}
    <details open={pages.some((one) => one.name === name)}>
      <summary>{title}</summary>
      {#each pages as one (one.name)}
        {const isCurrent = $derived(one.name === name)}
        <a href={manualLink(one.name)} aria-current={isCurrent ? 'page' : undefined}>{one.title}</a>
        {#if isCurrent}
          {#await page?.catch(() => undefined) then loaded}
            {#each loaded?.headings.filter(({ depth }) => depth === 2) ?? [] as { text, anchor } (anchor)}
              <a
                class="heading"
                href={manualLink(name, anchor)}
                aria-current={anchor === route.query.heading ? 'location' : undefined}
              >
                {text}
              </a>
            {/each}
          {/await}
        {/if}
      {/each}
    </details>
  {/each}
</nav>

<style>
  :is(a, summary) {
    padding: 0.3rem var(--gap-small);
    overflow-wrap: anywhere;
    border-radius: var(--radius-small);

    &:hover {
      background: var(--track);
    }
  }

  a {
    display: block;
    color: var(--ink);
    text-decoration: none;

    &[aria-current='page'] {
      font-weight: 600;
      background: var(--track);
    }
  }

  details a {
    margin-left: var(--padding);
  }

  .heading {
    margin-left: calc(var(--padding) + var(--gap-small));
    color: var(--ink-soft);
    border-left: 2px solid var(--line);
    border-radius: 0;

    &[aria-current] {
      color: var(--accent);
      border-color: var(--accent);
    }
  }

  @media (width > 60rem) {
    button {
      display: none;
    }
  }

  @media (width <= 60rem) {
    nav {
      grid-column: 1 / -1;

      &:not(.open) {
        display: none;
      }
    }
  }
</style>
