<!--
  This panel lists a host's busiest processes at a past moment, such as the one pinned in the
  charts.
-->
<script lang="ts">
  import type { Span } from '../../lib/charts/range';
  import type { Timeline } from '../../lib/charts/timeline.svelte';
  import * as busy from '../../lib/host-page/busy-samples';
  import { Loader } from '../../lib/loader.svelte';
  import { LOADING, PAST } from '../../lib/messages/host-page';
  import Icon from '../../ui/Icon.svelte';
  import HistoryNotice from '../HistoryNotice.svelte';
  import Panel from './Panel.svelte';
  import ProcessTable from './ProcessTable.svelte';

  interface Props {
    host: string;
    timeline: Timeline;
    atMs: number;
    /** The time range of the charts. */
    span: Span;
    hasHistory: boolean;
    sortedBy?: busy.ProcessMetric;
    /** Adds a close button that unpins the moment. */
    unpin?: () => void;
  }
  let {
    host,
    timeline,
    atMs,
    span,
    hasHistory,
    sortedBy = $bindable('cpu_percentage'),
    unpin,
  }: Props = $props();

  // The charts queue their requests in `timeline.semaphore`. This request bypasses that queue,
  // because the user is waiting for it.
  const loader = new Loader<{ samples: readonly busy.BusySample[] }>(
    () => (hasHistory ? busy.samplesPath(host, busy.spanAround(atMs, span)) : undefined),
    { version: () => timeline.generation },
  );
  const shown = $derived(
    busy.sampleAt([...(loader.latest?.samples ?? []), ...timeline.busySamples], atMs, span),
  );
  const from = $derived(shown?.timestamp_ms ?? atMs);
</script>

<Panel
  heading={PAST.heading(from)}
  what={PAST.processes}
  file={shown && hasHistory
    ? () => ({
        name: `${host} processes`,
        requests: [[busy.processesPath(host), { from, to: from + 1 }]],
      })
    : undefined}
>
  {#snippet action()}
    {#if unpin}
      <button
        type="button"
        class="quiet small screen-only"
        aria-label={PAST.unpin}
        title={PAST.unpin}
        onclick={unpin}><Icon name="close" /></button
      >
    {/if}
  {/snippet}
  {#if shown}
    <p class="soft">{PAST.cpu(shown.cpu_percentage)}</p>
    <ProcessTable processes={shown.processes} bind:sortedBy />
  {:else if loader.isLoading}
    <p class="soft">{LOADING}</p>
  {:else if loader.problem}
    <HistoryNotice message={PAST.failed(loader.problem.serverMessage)} />
  {:else}
    <p class="soft">{hasHistory ? PAST.none : PAST.off}</p>
  {/if}
</Panel>
