<!--
  This component lists the sections of the manual that match a search. The search code and the
  manual's text are loaded on first use.
-->
<script lang="ts" module>
  import { loadSections } from 'virtual:manual';

  async function load() {
    const [{ ManualSearch }, sections] = await Promise.all([
      import('../../lib/manual/search'),
      loadSections(),
    ]);
    return new ManualSearch(sections.default);
  }

  let loading: ReturnType<typeof load> | undefined;
  const loadOnce = () => (loading ??= load());
</script>

<script lang="ts">
  import { manualLink } from '../../lib/manual/link';
  import { MANUAL, resultCount } from '../../lib/messages/manual';

  const { query }: { query: string } = $props();

  const partOf = (page: string) =>
    (['reference', 'internals'] as const).find((part) => page.startsWith(`${part}/`));
</script>

<h2 class="view">{MANUAL.results}</h2>
{#await loadOnce()}
  <p class="soft">{MANUAL.searching}</p>
{:then search}
  {const results = $derived(search.find(query))}
  <p class="soft" role="status">
    {results.length === 0 ? MANUAL.noResults : resultCount(results.length)}
  </p>
  <ol class="card entries" aria-label={MANUAL.results}>
    {#each results as { section, snippet } (section)}
      {const part = $derived(partOf(section.page))}
      <li>
        <div>
          <a href={manualLink(section.page, section.anchor)}>{section.heading}</a>
          <small>
            {[part && MANUAL[part], section.anchor && section.title].filter(Boolean).join(' › ')}
          </small>
          <p class="soft">
            {#each snippet as text, i (i)}{#if i % 2}<mark>{text}</mark>{:else}{text}{/if}{/each}
          </p>
        </div>
      </li>
    {/each}
  </ol>
{:catch}
  <p class="callout bad" role="alert">{MANUAL.notLoaded}</p>
{/await}

<style>
  a {
    margin-right: var(--gap-small);
    font-size: var(--text-large);
    font-weight: 600;
    text-decoration: none;
  }

  small {
    display: inline-block;
  }

  mark {
    font-weight: 600;
    color: var(--ink);
    background: none;
  }
</style>
