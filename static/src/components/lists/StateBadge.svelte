<!-- The state of an item as word, shape and colour. -->
<script lang="ts">
  import type { ItemState } from '../../lib/generated/ItemState';
  import { STATE_GRADES } from '../../lib/lists/states';
  import { STATE_WORDS } from '../../lib/words/lists';
  import LevelBadge from '../LevelBadge.svelte';

  const { state }: { state: ItemState } = $props();
</script>

<LevelBadge level={STATE_GRADES[state]} word={STATE_WORDS[state]} />
