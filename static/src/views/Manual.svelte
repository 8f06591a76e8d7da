<!--
  This view shows the manual: the table of contents and the search, beside the page that the URL
  names.
-->
<script lang="ts">
  import { chapters, home, moved, pages } from 'virtual:manual';
  import ManualContents from '../components/manual/ManualContents.svelte';
  import ManualPage from '../components/manual/ManualPage.svelte';
  import ManualResults from '../components/manual/ManualResults.svelte';
  import { connection } from '../lib/live/connection.svelte';
  import { manualLink } from '../lib/manual/link';
  import { movedLink } from '../lib/manual/moved';
  import { MANUAL, noPage } from '../lib/messages/manual';
  import { route } from '../lib/route.svelte';

  const inOrder = chapters.flatMap((chapter) => chapter.pages);

  const name = $derived(route.page !== undefined && pages.has(route.page) ? route.page : home);
  const page = $derived(pages.get(name)?.());
  const position = $derived(inOrder.findIndex((one) => one.name === name));
  const neighbours = $derived([
    ['previous', inOrder[position - 1]],
    ['next', position >= 0 || name === home ? inOrder[position + 1] : undefined],
  ] as const);
  const query = $derived(route.query.q ?? '');
  const newLink = $derived(movedLink(moved, route.page ?? home, route.query.heading));

  let field: HTMLInputElement | undefined = $state();

  /**
   * Only the first keystroke adds a history entry, so that Back returns to the page in one step.
   */
  function search(q: string) {
    route.change({ q }, query === '' ? 'push' : 'replace');
  }

  $effect(() => {
    if (newLink !== undefined) location.replace(newLink);
  });

  $effect(() => {
    connection.subscribe({ rows: [], detail: [] });
  });
</script>

<div class="manual">
  <div class="side stack">
    <input
      type="search"
      class="screen-only"
      aria-label={MANUAL.search}
      placeholder={MANUAL.search}
      autocomplete="off"
      maxlength="300"
      bind:this={field}
      bind:value={() => query, search}
    />
    <ManualContents {name} {page} />
  </div>
  <div class="stack">
    {#if query.trim() !== ''}
      <ManualResults {query} />
    {:else if newLink === undefined}
      {#if route.page !== undefined && route.page !== name}
        <p class="callout" role="status">{noPage(route.page)}</p>
      {/if}
      {#await page then loaded}
        <ManualPage html={loaded?.html ?? ''} anchor={route.query.heading} keepsFocus={field} />
        <nav class="cluster" aria-label={MANUAL.neighbours}>
          {#each neighbours as [side, to] (side)}
            {#if to}
              <a class={['button', { end: side === 'next' }]} href={manualLink(to.name)}>
                <small>{MANUAL[side]}</small>
                {to.title}
              </a>
            {/if}
          {/each}
        </nav>
      {:catch}
        <p class="callout bad" role="alert">{MANUAL.notLoaded}</p>
      {/await}
    {/if}
  </div>
</div>

<style>
  .manual {
    display: grid;
    grid-template-columns: 16rem minmax(0, 56rem);
    gap: var(--gap) calc(2 * var(--padding));
    align-items: start;
    justify-content: center;
  }

  .side {
    position: sticky;
    top: 0;
    max-height: 100vh;
    overflow-y: auto;
    /* Leaves space for the focus ring, which the scroll container would clip. */
    padding: 4px;
  }

  @media (width <= 60rem), print {
    .manual {
      grid-template-columns: minmax(0, 1fr);
    }

    .side {
      position: static;
      grid-template-columns: minmax(0, 1fr) auto;
      max-height: none;
      overflow: visible;
      padding: 0;
    }
  }
</style>
