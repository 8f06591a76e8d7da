<!-- The colour and the dashes of a line in a chart. -->
<script lang="ts">
  import { DASHES } from '../../lib/host/palette';

  interface Props {
    index: number;
    /** Whether the line is an area of a stack, and whether that of its other items. */
    isArea?: boolean;
    isOthers?: boolean;
  }
  const { index, isArea = false, isOthers = false }: Props = $props();

  const dashes = $derived(isArea ? [] : (DASHES[index % DASHES.length] ?? []));
</script>

<svg
  viewBox="0 0 22 4"
  aria-hidden="true"
  data-line={isOthers ? 'others' : index + 1}
  class:area={isArea}
>
  <path d="M0 2h22" stroke-dasharray={dashes.join(' ')} />
</svg>

<style>
  svg {
    flex: none;
    width: 1.375rem;
    height: 0.25rem;
    stroke-width: 2.5;
  }

  .area {
    height: 0.6rem;
    stroke-width: 10;
    stroke-opacity: 0.7;
  }

  svg[data-line='others'] {
    stroke: var(--ink-soft);
  }

  svg[data-line='1'] {
    stroke: var(--line-1);
  }

  svg[data-line='2'] {
    stroke: var(--line-2);
  }

  svg[data-line='3'] {
    stroke: var(--line-3);
  }

  svg[data-line='4'] {
    stroke: var(--line-4);
  }

  svg[data-line='5'] {
    stroke: var(--line-5);
  }

  svg[data-line='6'] {
    stroke: var(--line-6);
  }
</style>
