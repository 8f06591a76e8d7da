<!--
  This panel lists a host's busiest processes at the moment that is pinned in the charts, or while an
  alert lasted.
-->
<script lang="ts">
  import * as evidence from '../../lib/alerts/evidence';
  import type { Span } from '../../lib/charts/range';
  import type { Timeline } from '../../lib/charts/timeline.svelte';
  import type { AlertEntry } from '../../lib/generated';
  import * as busy from '../../lib/host-page/busy-samples';
  import { Loader } from '../../lib/loader.svelte';
  import { LOADING, PANELS, PAST } from '../../lib/messages/host-page';
  import Icon from '../../ui/Icon.svelte';
  import HistoryNotice from '../HistoryNotice.svelte';
  import Panel from './Panel.svelte';
  import ProcessTable from './ProcessTable.svelte';

  interface Props {
    host: string;
    timeline: Timeline;
    /** A moment, or an alert whose resource chooses the moment. */
    at: number | AlertEntry;
    /** The episodes of the alerts that the charts mark. */
    alerts: readonly AlertEntry[];
    /** The time of the host's newest sample, up to which an active alert is searched. */
    newestMs?: number;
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
    at,
    alerts,
    newestMs = 0,
    span,
    hasHistory,
    sortedBy = $bindable('cpu_percentage'),
    unpin,
  }: Props = $props();

  const alert = $derived(typeof at === 'number' ? undefined : at);
  const searched = $derived(
    typeof at === 'number' ? busy.spanAround(at, span) : evidence.searchSpan(at, newestMs),
  );
  // The charts queue their requests in `timeline.semaphore`. This request bypasses that queue,
  // because the user is waiting for it.
  const loader = new Loader<{ samples: readonly busy.BusySample[] }>(
    () => (hasHistory ? busy.samplesPath(host, searched) : undefined),
    { version: () => timeline.generation },
  );
  const samples = $derived([...(loader.latest?.samples ?? []), ...timeline.busySamples]);
  const shown = $derived(
    typeof at === 'number'
      ? evidence.sampleOfMoment(samples, at, span, alerts)
      : evidence.sampleOfAlert(samples, at),
  );
  const recorded = $derived(alert ? evidence.recordedProcesses(alert) : []);
  const from = $derived(shown?.timestamp_ms ?? (typeof at === 'number' ? at : undefined));
  /** Says how the sample that is shown relates to the alert. */
  const note = $derived.by(() => {
    if (typeof at !== 'number') return PAST.during;
    if (!shown || !evidence.missedAlert(shown, at, alerts)) return undefined;
    return shown.timestamp_ms < at ? PAST.before : PAST.after;
  });
  const none = $derived.by(() => {
    if (alert === undefined) return PAST.none;
    return alert.kind === 'silent' || alert.kind === 'stopped' ? PAST.offline : PAST.noneOfAlert;
  });
</script>

<Panel
  heading={from === undefined ? PAST.ofAlert : PAST.heading(from)}
  what={PAST.processes}
  file={shown && hasHistory
    ? () => ({
        name: `${host} processes`,
        requests: [
          [busy.processesPath(host), { from: shown.timestamp_ms, to: shown.timestamp_ms + 1 }],
        ],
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
        onclick={unpin}
      >
        <Icon name="close" />
      </button>
    {/if}
  {/snippet}
  {#if shown}
    <p class="soft">{note ? `${note} · ` : ''}{PAST.cpu(shown.cpu_percentage)}</p>
    <ProcessTable processes={shown.processes} bind:sortedBy />
  {:else if loader.isLoading}
    <p class="soft">{LOADING}</p>
  {:else if recorded.length > 0}
    <p class="soft">{PAST.recorded}</p>
    <ProcessTable processes={recorded} bind:sortedBy />
  {:else if loader.problem}
    <HistoryNotice message={PAST.failed(loader.problem.serverMessage)} />
  {:else}
    <p class="soft">{hasHistory ? none : PAST.off}</p>
  {/if}
  {#if alert}<p class="screen-only"><small>{PANELS.pastProcesses}</small></p>{/if}
</Panel>
