<!-- The shape of a level, for people who cannot distinguish the colours. -->
<script lang="ts">
  import type { Grade } from '../lib/levels';

  const { level }: { level: Grade } = $props();

  const PATHS: Readonly<Record<Grade, string>> = {
    SILENT:
      'M2.500.7 6 4.200 9.500.7l1.800 1.800L7.800 6l3.500 3.500-1.800 1.800L6 7.800l-3.500 3.500L.7 9.500 4.200 6 .7 2.500z',
    UNKNOWN: 'M1 4.800h10v2.400H1z',
    HIGH: 'M6 1 11.5 10.700H.5z',
    MEDIUM: 'M6 .8 11.2 6 6 11.2.8 6z',
    LOW: 'M6 2.100a3.9 3.9 0 1 0 0 7.8 3.9 3.9 0 0 0 0-7.800z',
  };
</script>

<svg viewBox="0 0 12 12" aria-hidden="true" data-level={level}>
  <path d={PATHS[level]} />
</svg>

<style>
  svg {
    flex: none;
    width: 0.75em;
    height: 0.75em;
    fill: currentColor;
  }

  svg[data-level='LOW'] {
    fill: none;
    stroke: currentColor;
    stroke-width: 1.8;
  }
</style>
