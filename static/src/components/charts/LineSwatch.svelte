<!-- This swatch shows the colour and dash pattern of a chart's line, for use in a legend. -->
<script lang="ts">
  import { dashesOf, lineColour } from '../../lib/charts/palette';

  interface Props {
    index: number;
    colour?: number;
    /** `isArea` marks an area of a stacked chart, and `isOthers` the area that sums up the rest. */
    isArea?: boolean;
    isOthers?: boolean;
  }
  const { index, colour = index, isArea = false, isOthers = false }: Props = $props();
</script>

<svg
  viewBox="0 0 15 10"
  aria-hidden="true"
  style:stroke={isOthers ? 'var(--ink-soft)' : lineColour(colour)}
  stroke-width={isArea ? 10 : 3}
  stroke-opacity={isArea ? 0.7 : 1}
>
  <path d="M0 5h15" stroke-dasharray={isArea ? undefined : dashesOf(index).join(' ')} />
</svg>

<style>
  svg {
    flex: none;
    width: 0.8rem;
  }
</style>
