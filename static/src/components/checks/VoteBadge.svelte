<!-- This badge shows the verdict of a check, or the result from one location (its vote). -->
<script lang="ts">
  import { isSlow, VOTE_TONES } from '../../lib/checks/checks';
  import type { CheckLocation, Vote } from '../../lib/generated';
  import { SLOW, VOTE_NAMES, WAITING } from '../../lib/messages/checks';
  import { PAUSED } from '../../lib/messages/common';
  import Badge from '../../ui/Badge.svelte';

  interface Props {
    vote: Vote;
    /** The locations that `vote` is based on. If they are slow, the badge warns of that. */
    locations?: readonly CheckLocation[];
    isPaused?: boolean | undefined;
    isWaiting?: boolean;
  }
  const { vote, locations = [], isPaused, isWaiting }: Props = $props();
</script>

{#if vote === 'up' && isSlow(locations)}
  <Badge tone="warning">{SLOW}</Badge>
{:else if isWaiting}
  <Badge>{WAITING}</Badge>
{:else}
  <Badge tone={VOTE_TONES[vote]}>{isPaused ? PAUSED : VOTE_NAMES[vote]}</Badge>
{/if}
