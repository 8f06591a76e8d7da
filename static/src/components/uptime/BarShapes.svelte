<!-- The drawing of bars of uptime. It fills its parent. -->
<script lang="ts">
  import { BAR, barPaths, PARTS } from '../../lib/checks/uptime';
  import type { Times } from '../../lib/generated/Times';

  const { bars }: { bars: readonly Times[] } = $props();

  const paths = $derived(barPaths(bars));
</script>

<svg
  viewBox="0 0 {bars.length * BAR.step} {BAR.height}"
  preserveAspectRatio="none"
  aria-hidden="true"
>
  {#each PARTS as part (part)}<path data-part={part} d={paths[part]} />{/each}
</svg>

<style>
  svg {
    display: block;
    width: 100%;
    height: 100%;
  }

  [data-part='up'] {
    fill: var(--chart-low);
  }

  [data-part='down'] {
    fill: var(--chart-high);
  }

  [data-part='maintenance'] {
    fill: var(--chart-medium);
  }

  [data-part='unknown'] {
    fill: var(--control);
  }
</style>
