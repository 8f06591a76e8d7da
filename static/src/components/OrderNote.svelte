<!-- Says that a list keeps its order for now. Its room is always reserved, so that nothing moves. -->
<script lang="ts">
  import { ORDER_PAUSED } from '../lib/messages/common';

  const { isFrozen }: { isFrozen: boolean } = $props();
</script>

<small class="screen-only" class:held={isFrozen} title={ORDER_PAUSED.explanation}
  >{ORDER_PAUSED.text}</small
>

<style>
  small {
    white-space: nowrap;
    visibility: hidden;
  }

  /* Not for a pointer that only passes. */
  .held {
    visibility: visible;
    transition: visibility 0s 0.4s;
  }
</style>
