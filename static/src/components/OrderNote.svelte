<!--
  This note tells the user that a list's order is temporarily frozen. Its space is always reserved,
  so that the layout does not shift.
-->
<script lang="ts">
  import { ORDER_PAUSED } from '../lib/messages/common';

  const { isFrozen }: { isFrozen: boolean } = $props();
</script>

<small class={['screen-only', { held: isFrozen }]} title={ORDER_PAUSED.explanation}>
  {ORDER_PAUSED.text}
</small>

<style>
  small {
    white-space: nowrap;
    visibility: hidden;
  }

  /* The delay keeps the note from flashing when the pointer only passes over the list. */
  .held {
    visibility: visible;
    transition: visibility 0s 0.4s;
  }
</style>
