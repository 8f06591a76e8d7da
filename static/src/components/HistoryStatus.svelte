<!--
  This section of the status view shows how large the stored history is, how far back it reaches,
  and which data is not being stored.
-->
<script lang="ts">
  import { clock } from '../lib/clock.svelte';
  import { connection } from '../lib/live/connection.svelte';
  import { Loader } from '../lib/loader.svelte';
  import {
    HISTORY,
    historyFacts,
    historyProblems,
    type HistoryReport,
  } from '../lib/messages/history';

  /**
   * The polling interval. The server does not push the size of history, because it changes with
   * every write.
   */
  const REFRESH_MS = 10_000;

  /** The response has no tiers while history is off. */
  const loader = new Loader<HistoryReport | object>(
    () => (connection.isOpen ? 'history' : undefined),
    { version: () => Math.floor(clock.nowMs / REFRESH_MS) },
  );
  const { response, problem } = $derived(loader);
  const report = $derived(response && 'tiers' in response ? response : undefined);
</script>

{#if report ?? problem}
  <section class="stack" aria-labelledby="history-heading">
    <h3 id="history-heading">{HISTORY.heading}</h3>
    {#if problem}
      <p class="callout">{HISTORY.failed(problem.serverMessage ?? problem.message)}</p>
    {:else if report}
      {#each historyProblems(report) as text, position (position)}<p class="callout">
          {text}
        </p>{/each}
      <dl class="card">
        {#each historyFacts(report) as [name, value] (name)}
          <dt class="soft">{name}</dt>
          <dd>{value}</dd>
        {/each}
      </dl>
    {/if}
  </section>
{/if}

<style>
  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: 0.3rem 1.5rem;
  }
</style>
