<!--
  This note previews how often a threshold would have raised an alert in the last week, and says
  which data that count is based on.
-->
<script lang="ts">
  import type { ThresholdReplay } from '../../lib/generated';
  import type { Loader } from '../../lib/loader.svelte';
  import { failure } from '../../lib/messages/settings';
  import {
    REPLAY,
    replayDetails,
    replayHeadline,
    type LeftOutHosts,
  } from '../../lib/messages/thresholds';

  interface Props {
    replay: Loader<ThresholdReplay>;
    hasThreshold: boolean;
    leftOut: LeftOutHosts;
  }
  const { replay, hasThreshold, leftOut }: Props = $props();
  const { latest, response, problem } = $derived(replay);
</script>

<div
  class={['card', { soft: !response }]}
  role="status"
  aria-busy={!response && !problem}
  data-replay
>
  {#if problem !== undefined || latest === undefined}
    <p>{problem ? REPLAY.failed(failure(problem)) : REPLAY.counting}</p>
  {:else}
    <p><strong>{replayHeadline(latest, hasThreshold, leftOut)}</strong></p>
    <small>{replayDetails(latest, leftOut)}</small>
  {/if}
</div>

<style>
  /* Reserve the height of a typical result, so that the buttons do not move under the pointer. */
  div {
    min-height: 5.4rem;
    background: var(--surface-raised);
  }
</style>
