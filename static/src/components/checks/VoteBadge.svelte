<!-- The verdict of a check, or the vote of a location, as word, shape and colour. -->
<script lang="ts">
  import { VOTE_TONES } from '../../lib/checks/checks';
  import type { Vote } from '../../lib/generated/Vote';
  import { VOTE_WORDS } from '../../lib/words/checks';
  import { PAUSED } from '../../lib/words/common';
  import Badge from '../../ui/Badge.svelte';

  const { vote, isPaused }: { vote: Vote; isPaused?: boolean | undefined } = $props();
</script>

<Badge tone={VOTE_TONES[vote]}>{isPaused ? PAUSED : VOTE_WORDS[vote]}</Badge>
