<!-- This sparkline shows a host's recent CPU usage in the host table. -->
<script lang="ts">
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { DEFAULT_INTERVAL_MS } from '../../lib/live/rows';
  import { CHART_LABEL } from '../../lib/messages/table';
  import { sparkline } from '../../lib/table/sparkline.svelte';
  import { theme } from '../../lib/theme.svelte';

  interface Props {
    index: number;
    /** A counter that increases with each sample, and so triggers a redraw. */
    tick: number;
  }
  const { index, tick }: Props = $props();

  const spark = $derived.by(() => {
    const { intervalMs } = fleet.store.columns;
    return {
      tick,
      series: fleet.series(index),
      intervalMs:
        fleet.store.info(index)?.sample_interval_ms ?? intervalMs[index] ?? DEFAULT_INTERVAL_MS,
      colours: theme.sparkline,
    };
  });
</script>

<div role="img" aria-label={CHART_LABEL}>
  <canvas {@attach sparkline(() => spark)}></canvas>
</div>

<style>
  div,
  canvas {
    display: block;
    width: 100%;
    height: 100%;
  }
</style>
