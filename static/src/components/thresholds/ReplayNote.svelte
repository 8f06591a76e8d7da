<!-- How often a threshold would have raised an alert in the last week, and what that count rests on. -->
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
  class="card"
  class:soft={!response}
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
  /* High enough for the usual answer, so that the buttons stay under the pointer. */
  div {
    min-height: 5.4rem;
    background: var(--surface-raised);
  }
</style>
