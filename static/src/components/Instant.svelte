<!-- This component shows a timestamp in the user's time zone, with UTC in its tooltip. -->
<script lang="ts">
  import * as times from '../lib/charts/times';
  import * as format from '../lib/format';

  const { atMs }: { atMs: number } = $props();
</script>

<time datetime={times.iso(atMs)} title={format.utcTime(atMs)}>{format.localTime(atMs)}</time>
