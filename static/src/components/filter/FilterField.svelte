<!--
  The search field edits the host filter in the URL, and suggests completions for its last term.
-->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { selection } from '../../lib/filter/selection.svelte';
  import { completed, metricsWanted, suggest } from '../../lib/filter/suggest';
  import { hosts } from '../../lib/messages/common';
  import * as messages from '../../lib/messages/filter';
  import { MetricNames } from '../../lib/metric-names.svelte';
  import { route } from '../../lib/route.svelte';
  import SearchField from '../../ui/SearchField.svelte';

  interface Props {
    /** The id of the element that shows the filter's error, if there is one. */
    problemId: string | undefined;
    /** Reports whether suggestions are shown. */
    isSuggesting: boolean;
    typed: () => void;
    children: Snippet;
  }
  let { problemId, isSuggesting = $bindable(), typed, children }: Props = $props();

  /**
   * The text for which the user wants suggestions. Text that comes from the URL, for example after
   * Back, differs from it and gets none.
   */
  let wantedFor: string | undefined = $state();
  /**
   * The highlighted suggestion. It is stored as a term, because positions change with the fleet.
   */
  let activeTerm: string | undefined = $state();

  const text = $derived(route.query.q ?? '');
  const metrics = new MetricNames(() => (wantedFor === text ? metricsWanted(text) : undefined));
  const suggestions = $derived(
    wantedFor === text ? suggest(text, selection.catalogue, metrics.found) : [],
  );
  const active = $derived(suggestions.findIndex(({ term }) => term === activeTerm));
  const isOpen = $derived(suggestions.length > 0);

  $effect(() => {
    isSuggesting = isOpen;
  });

  function type(q: string, wantsSuggestions: boolean) {
    route.change({ q }, 'replace');
    // The suggestions close on blur, so they may open only while the input has the focus.
    wantedFor = wantsSuggestions && document.activeElement?.id === 'filter' ? q : undefined;
    activeTerm = undefined;
    typed();
  }

  function accept(term: string) {
    const next = completed(text, term);
    type(next, !next.endsWith(' '));
  }

  function close() {
    wantedFor = undefined;
    activeTerm = undefined;
  }

  function onkeydown(event: KeyboardEvent) {
    const { key } = event;
    if (event.isComposing) return;
    if (key === 'Enter') {
      const term = suggestions[active]?.term;
      if (term !== undefined) accept(term);
      else if (selection.isFiltered && problemId === undefined) selection.results?.openFirst();
      if (term === undefined) close();
    } else if (key === 'Escape' && isOpen) {
      close();
    } else if (isOpen && (key === 'ArrowDown' || key === 'ArrowUp')) {
      // The arrow keys cycle through the suggestions and one more stop, where none is highlighted.
      const stops = suggestions.length + 1;
      activeTerm = suggestions[(active + stops + (key === 'ArrowUp' ? -1 : 1)) % stops]?.term;
    } else if (key === 'ArrowDown') {
      if (event.altKey) wantedFor = text;
      else selection.results?.focusFirst();
    } else {
      return;
    }
    event.preventDefault();
  }
</script>

<SearchField
  label={messages.FILTER.label}
  id="filter"
  role="combobox"
  aria-autocomplete="list"
  aria-expanded={isOpen}
  aria-controls={isOpen ? 'suggestions' : undefined}
  aria-activedescendant={active < 0 ? undefined : `suggestion-${active}`}
  aria-invalid={problemId !== undefined}
  aria-describedby={problemId}
  placeholder={messages.FILTER.placeholder}
  value={text}
  oninput={({ currentTarget: { value, selectionStart } }) => {
    // Suggest only when the caret is at the end, and the last term has at least one character.
    type(value, selectionStart === value.length && /\S$/.test(value));
  }}
  onclick={() => {
    wantedFor = /\S$/.test(text) ? undefined : text;
  }}
  onblur={close}
  {onkeydown}
>
  {@render children()}
  {#if isOpen}
    <!-- Preventing `mousedown` keeps the focus in the input, which handles the keys. -->
    <ul
      class="card"
      id="suggestions"
      role="listbox"
      aria-label={messages.FILTER.suggestions}
      onmousedown={(event) => {
        event.preventDefault();
      }}
    >
      {#each suggestions as { term, hosts: count }, at (at)}
        <!-- svelte-ignore a11y_click_events_have_key_events -->
        <li
          id="suggestion-{at}"
          role="option"
          aria-selected={at === active}
          onclick={() => {
            accept(term);
          }}
        >
          <span>{term}</span>
          {#if count !== undefined}<small>{hosts(count)}</small>{/if}
        </li>
      {/each}
    </ul>
  {/if}
</SearchField>

<style>
  ul {
    position: absolute;
    inset: calc(100% + 0.3rem) 0 auto;
    z-index: 3;
    margin: 0;
    padding: 0.3rem;
    box-shadow: var(--shadow);
  }

  li {
    display: flex;
    gap: var(--padding);
    align-items: baseline;
    justify-content: space-between;
    padding: 0.3rem 0.6rem;
    overflow-wrap: anywhere;
    border-radius: var(--radius-small);
    cursor: pointer;
  }

  li:hover {
    background: var(--track);
  }

  li[aria-selected='true'] {
    outline: 2px solid var(--accent);
    outline-offset: -2px;
  }

  small {
    flex: none;
  }
</style>
