<!--
  This thin bar illustrates a percentage. It is hidden from screen readers, which read the number
  beside it.
-->
<script lang="ts">
  import type { AlertLevel } from '../lib/alerts/colour';
  import type { Level } from '../lib/generated';

  interface Props {
    /** 0–100; `NaN` leaves the bar empty. */
    percentage: number;
    /** Usage only makes the bar darker. Without a level it is grey. */
    level?: Level | undefined;
    /** Only an alert makes the bar amber or red. */
    alertLevel?: AlertLevel | undefined;
  }
  const { percentage, level, alertLevel }: Props = $props();
</script>

<span class="track" aria-hidden="true">
  <span
    class="fill"
    data-level={level}
    data-alert-level={alertLevel}
    style:transform="scaleX({(percentage / 100 || 0).toFixed(3)})"
  ></span>
</span>

<style>
  .track {
    display: block;
    height: 5px;
    overflow: hidden;
    background: var(--track);
    border-radius: 3px;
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

  .fill:is([data-level='MEDIUM'], [data-level='HIGH']) {
    background: var(--accent);
  }

  .fill[data-alert-level='MEDIUM'] {
    background: var(--chart-medium);
  }

  .fill[data-alert-level='HIGH'] {
    background: var(--chart-high);
  }
</style>
