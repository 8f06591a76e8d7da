<!--
  This thin bar illustrates a percentage. It is hidden from screen readers, which read the number
  beside it.
-->
<script lang="ts">
  import type { Grade } from '../lib/fleet/levels';

  interface Props {
    /** 0–100; `NaN` leaves the bar empty. */
    percentage: number;
    /** Sets the bar's colour. The default is grey. */
    level?: Grade;
  }
  const { percentage, level = 'UNKNOWN' }: Props = $props();
</script>

<span class="track" aria-hidden="true">
  <span
    class="fill"
    data-level={level}
    style:transform="scaleX({(percentage / 100 || 0).toFixed(3)})"
  ></span>
</span>

<style>
  .track {
    display: block;
    height: 4px;
    overflow: hidden;
    background: var(--track);
    border-radius: 2px;
  }

  .fill {
    display: block;
    height: 100%;
    background: var(--control);
    transform-origin: left;
  }

  .fill[data-level='LOW'] {
    background: var(--chart-low);
  }

  .fill[data-level='MEDIUM'] {
    background: var(--chart-medium);
  }

  .fill[data-level='HIGH'] {
    background: var(--chart-high);
  }
</style>
