<!-- The verdict of a check, or the vote of a place, as word, shape and colour. -->
<script lang="ts">
  import { VOTE_GRADES } from '../../lib/checks/checks';
  import type { Vote } from '../../lib/generated/Vote';
  import { VOTE_WORDS } from '../../lib/words/checks';
  import LevelBadge from '../LevelBadge.svelte';

  const { vote }: { vote: Vote } = $props();
</script>

<LevelBadge level={VOTE_GRADES[vote]} word={VOTE_WORDS[vote]} />
