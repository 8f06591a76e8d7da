<!-- This component shows how long an item has been in its current state. -->
<script lang="ts">
  import * as format from '../../lib/format';

  const { sinceMs, nowMs }: { sinceMs: number | undefined; nowMs: number } = $props();
</script>

{#if sinceMs !== undefined}
  <time
    datetime={format.iso(sinceMs)}
    title="{format.localTime(sinceMs)} ({format.utcTime(sinceMs)})"
  >
    {format.age(nowMs - sinceMs)}
  </time>
{/if}
