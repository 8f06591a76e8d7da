<!--
  This bar has the search field for hosts with its help menu, the number of matches, and any error
  in the search.
-->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { COMPARED, requestedMetrics } from '../../lib/filter/filter';
  import { itemProblems } from '../../lib/filter/requested.svelte';
  import { selection } from '../../lib/filter/selection.svelte';
  import { unknownLabel } from '../../lib/filter/suggest';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { manualLink } from '../../lib/manual/link';
  import * as messages from '../../lib/messages/filter';
  import Menu from '../../ui/Menu.svelte';
  import ManualLink from '../ManualLink.svelte';
  import FilterField from './FilterField.svelte';

  interface Props {
    /** Replaces the number of matching hosts, for a view that lists something else. */
    listed?: string;
    /** Further controls, shown after the number of matches. */
    children?: Snippet;
  }
  const { listed, children }: Props = $props();

  /**
   * Screen readers announce the number of matches only for this long after typing, because it
   * changes constantly.
   */
  const READ_ALOUD_MS = 1_500;

  let isSuggesting = $state(false);
  let isTyping = $state(false);
  let typing: ReturnType<typeof setTimeout> | undefined;

  function typed() {
    isTyping = true;
    clearTimeout(typing);
    typing = setTimeout(() => {
      isTyping = false;
    }, READ_ALOUD_MS);
  }

  const problem = $derived.by(() => {
    const { filter } = selection;
    const [unreadable] = filter.problems;
    if (unreadable !== undefined) return messages.filterProblem(unreadable);
    const [failure] = itemProblems.values();
    if (failure !== undefined) return messages.itemsFailed(failure.serverMessage);
    const missing = requestedMetrics(filter).find(
      (name) => fleet.version > 0 && fleet.store.metrics.unit(name) === null,
    );
    if (missing !== undefined) return messages.unknownMetric(missing);
    if (filter.labels.length + filter.excluded.length === 0 || !fleet.known) return undefined;
    const unknown = unknownLabel(filter, selection.catalogue);
    return unknown && messages.unknownLabel(unknown);
  });

  const offlineText = $derived(
    fleet.canDetectLateness
      ? messages.offlineHosts(fleet.late - fleet.counts.off, fleet.counts.offline)
      : '',
  );
</script>

<div class="cluster" role="search">
  <FilterField problemId={problem && 'filter-problem'} bind:isSuggesting {typed}>
    <Menu label={messages.FILTER.help} class="quiet small">
      {#snippet button()}?{/snippet}
      <dl>
        {#each messages.FILTER.examples as [example, meaning] (example)}
          <dt><code>{example}</code></dt>
          <dd class="soft">{meaning}</dd>
        {/each}
      </dl>
      <p class="soft">{messages.FILTER.metrics(Object.keys(COMPARED))} {messages.FILTER.keys}</p>
      <ManualLink href={manualLink('reference/search')} topic="search" />
    </Menu>
  </FilterField>

  <!-- The count is visible only during a search. Otherwise the state filters already show it. -->
  <p
    role="status"
    aria-live={isTyping ? 'polite' : 'off'}
    class={['listed soft', { unseen: listed === undefined && !selection.isFiltered }]}
  >
    {listed ?? messages.listed(selection.indices.length, fleet.total, selection.isByContainer)}
  </p>
  {#if listed === undefined}<p role="status" class="unseen">{offlineText}</p>{/if}
  {@render children?.()}
  {#if problem}
    <!-- Hide the error while suggestions are shown, because the term may just be incomplete. -->
    <p id="filter-problem" class="form-problem" role="alert" hidden={isSuggesting}>{problem}</p>
  {/if}
</div>

<style>
  .form-problem {
    flex-basis: 100%;
  }

  dl {
    display: grid;
    grid-template-columns: 1fr 1fr;
    gap: 0.2rem var(--padding);
    font-size: var(--text-small);
  }
</style>
