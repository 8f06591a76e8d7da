<!-- Recent CPU of one host as a small chart. -->
<script lang="ts">
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { levelOfNumber } from '../../lib/fleet/levels';
  import { DEFAULT_INTERVAL_MS } from '../../lib/live/rows';
  import { CHART_LABEL } from '../../lib/messages/table';
  import { sparkline } from '../../lib/table/sparkline.svelte';
  import { theme } from '../../lib/theme.svelte';

  interface Props {
    index: number;
    /** Grows with each new sample. */
    tick: number;
  }
  const { index, tick }: Props = $props();

  const spark = $derived.by(() => {
    const { cpuLevel, intervalMs } = fleet.store.columns;
    return {
      tick,
      series: fleet.series(index),
      intervalMs:
        fleet.store.info(index)?.sample_interval_ms ?? intervalMs[index] ?? DEFAULT_INTERVAL_MS,
      colours: theme.charts[levelOfNumber(cpuLevel[index])],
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

  div {
    /* Shows the range from 0 to 100 %, so that a flat line can be read. */
    background: var(--surface-raised);
  }
</style>
