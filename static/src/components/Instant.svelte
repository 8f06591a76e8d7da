<!-- A time in the reader's time zone, and in UTC on hover. -->
<script lang="ts">
  import * as times from '../lib/charts/times';
  import * as format from '../lib/format';

  const { atMs }: { atMs: number } = $props();
</script>

<time datetime={times.iso(atMs)} title={format.utcTime(atMs)}>{format.localTime(atMs)}</time>
