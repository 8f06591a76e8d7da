<!--
  What runs on a host now, or ran at a moment of its charts. It stays in sight: beside the charts on a
  wide screen, and over their lower edge on a narrow one while a moment is pinned.
-->
<script lang="ts">
  import type { Detail } from '../../lib/detail';
  import { hasOnlyCpu } from '../../lib/host/analysis';
  import { processesPath, type ProcessFigure } from '../../lib/host/busy-samples';
  import type { Navigation } from '../../lib/host/navigation.svelte';
  import type { Timeline } from '../../lib/host/timeline.svelte';
  import { CSV } from '../../lib/words/common';
  import * as words from '../../lib/words/host';
  import CsvButton from '../CsvButton.svelte';
  import Panel from './Panel.svelte';
  import PastProcesses from './PastProcesses.svelte';
  import ProcessTable from './ProcessTable.svelte';
  import TimeField from './TimeField.svelte';

  interface Props {
    host: string;
    detail: Detail | null;
    timeline: Timeline;
    navigation: Navigation;
    hasHistory: boolean;
    isFresh: boolean;
    /** Whether a narrow screen shows only those of a pinned moment. */
    isAside: boolean;
  }
  const { host, detail, timeline, navigation, hasHistory, isFresh, isAside }: Props = $props();

  let sortedBy = $state<ProcessFigure>('cpu_percentage');

  const processes = $derived(detail?.processes ?? []);
  const isPinned = $derived(navigation.pinnedMs !== undefined);
  const atMs = $derived(navigation.pinnedMs ?? timeline.cursorMs);

  function unpin() {
    timeline.cursorMs = undefined;
    navigation.pin(undefined);
  }
</script>

<section
  aria-label={words.PANELS.processesLabel}
  class:aside={isAside}
  class:in-past={atMs !== undefined}
>
  <TimeField {navigation} />
  {#if detail && (processes.length > 0 || !hasOnlyCpu(detail.analysis))}
    <div class="now">
      <Panel heading={isFresh ? words.PANELS.processes : words.PANELS.lastProcesses}>
        {#snippet action()}
          {#if processes.length > 0}<CsvButton
              what={CSV.processes}
              file={() => ({
                name: `${host} processes`,
                requests: [[processesPath(host), { when: 'now' }]],
              })}
            />{/if}
        {/snippet}
        {#if processes.length === 0}
          <p class="soft">{words.PANELS.noProcesses}</p>
        {:else}
          <ProcessTable {processes} bind:sortedBy />
        {/if}
      </Panel>
    </div>
  {/if}
  <div class="past" data-pinned={isPinned || undefined}>
    <PastProcesses
      {host}
      {timeline}
      {atMs}
      span={navigation.span}
      {hasHistory}
      bind:sortedBy
      unpin={isPinned ? unpin : undefined}
    />
  </div>
</section>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 0.6rem;
  }

  .past:not([data-pinned]) {
    display: none;
  }

  @media screen and (width > 60rem) {
    section {
      position: sticky;
      top: 0.75rem;
    }

    .in-past .now {
      display: none;
    }

    .in-past .past {
      display: block;
    }

    [data-pinned] > :global(section) {
      border-color: var(--accent);
    }
  }

  @media screen and (width <= 60rem) {
    .aside {
      display: contents;
    }

    .aside > :global(:not(.past)) {
      display: none;
    }

    [data-pinned] {
      position: fixed;
      inset: auto 0 0;
      z-index: 3;
      max-height: var(--sheet);
      overflow: auto;
      overscroll-behavior: contain;
      border-top: 2px solid var(--accent);
      box-shadow: 0 -4px 16px #0003;
    }

    [data-pinned] > :global(section) {
      border: 0;
      border-radius: 0;
    }
  }

  @media print {
    .aside:not(.in-past) {
      display: none;
    }
  }
</style>
