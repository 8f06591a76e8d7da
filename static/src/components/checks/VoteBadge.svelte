<!-- The verdict of a check, or the vote of a location, as word, shape and colour. -->
<script lang="ts">
  import { isSlow, VOTE_TONES } from '../../lib/checks/checks';
  import type { CheckLocation, Vote } from '../../lib/generated';
  import { SLOW, VOTE_NAMES } from '../../lib/messages/checks';
  import { PAUSED } from '../../lib/messages/common';
  import Badge from '../../ui/Badge.svelte';

  interface Props {
    vote: Vote;
    /** The locations behind `vote`, which may be slow. */
    locations?: readonly CheckLocation[];
    isPaused?: boolean | undefined;
  }
  const { vote, locations = [], isPaused }: Props = $props();
</script>

{#if vote === 'up' && isSlow(locations)}
  <Badge tone="warning">{SLOW}</Badge>
{:else}
  <Badge tone={VOTE_TONES[vote]}>{isPaused ? PAUSED : VOTE_NAMES[vote]}</Badge>
{/if}
