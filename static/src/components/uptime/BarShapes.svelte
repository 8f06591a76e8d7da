<!-- This SVG draws uptime bars, and stretches to fill its parent. `Bars` adds the interaction. -->
<script lang="ts">
  import { BAR, barPaths } from '../../lib/checks/uptime';
  import type { Times } from '../../lib/generated';

  const { bars, slots }: { bars: readonly Times[]; slots: number } = $props();
</script>

<svg viewBox="0 0 {slots * BAR.step} {BAR.height}" preserveAspectRatio="none" aria-hidden="true">
  {#each Object.entries(barPaths(bars, slots)) as [part, d] (part)}<path
      data-part={part}
      {d}
    />{/each}
</svg>

<style>
  svg {
    display: block;
    width: 100%;
    height: 100%;
  }

  [data-part='free'] {
    fill: var(--track);
  }

  [data-part='up'] {
    fill: var(--chart-good);
  }

  [data-part='down'] {
    fill: var(--chart-high);
  }

  [data-part='maintenance'] {
    fill: var(--chart-medium);
  }

  /* Outdated bars lose their green, so that they do not suggest that all is well now. */
  :global([data-outdated='true']) [data-part='up'],
  [data-part='unknown'] {
    fill: var(--control);
  }
</style>
