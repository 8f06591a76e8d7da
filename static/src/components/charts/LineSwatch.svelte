<!-- The colour and the dashes of a line in a chart. -->
<script lang="ts">
  import { DASHES } from '../../lib/charts/palette';

  interface Props {
    index: number;
    /** Whether the line is an area of a stack, and whether that of its other items. */
    isArea?: boolean;
    isOthers?: boolean;
    /** After this many lines the colours repeat. */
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
