<!-- This swatch shows the colour and dash pattern of a chart's line, for use in a legend. -->
<script lang="ts">
  import { DASHES } from '../../lib/charts/palette';

  interface Props {
    index: number;
    /** `isArea` marks an area of a stacked chart, and `isOthers` the area that sums up the rest. */
    isArea?: boolean;
    isOthers?: boolean;
    /** The number of colours, after which they repeat. */
    colours?: number;
  }
  const { index, isArea = false, isOthers = false, colours = DASHES.length }: Props = $props();

  const dash = $derived(index % DASHES.length);
</script>

<svg
  viewBox="0 0 22 10"
  aria-hidden="true"
  style:stroke="var(--{isOthers ? 'ink-soft' : `line-${(index % colours) + 1}`})"
  stroke-width={isArea ? 10 : 2.5}
  stroke-opacity={isArea ? 0.7 : 1}
>
  <path d="M0 5h22" stroke-dasharray={isArea ? undefined : DASHES[dash]?.join(' ')} />
</svg>

<style>
  svg {
    flex: none;
    width: 1.375rem;
  }
</style>
