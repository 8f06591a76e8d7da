<!--
  This bar illustrates a percentage, with the height `--meter-height`. It is hidden from screen
  readers, which read the number beside it.
-->
<script lang="ts">
  import type { AlertLevel } from '../lib/alerts/colour';
  import type { Level } from '../lib/generated';

  interface Props {
    /** 0–100; `NaN` leaves the bar empty. */
    percentage: number;
    /** Without a level the bar is grey. */
    level?: Level | undefined;
    /** An open alert makes the bar amber or red. */
    alertLevel?: AlertLevel | undefined;
    /** The percentage from which an alert is raised. */
    threshold?: number | undefined;
    /** Whether the hold time of that alert is running, which gives the bar amber stripes. */
    isPending?: boolean;
  }
  const { percentage, level, alertLevel, threshold, isPending = false }: Props = $props();
</script>

<span class="track" aria-hidden="true">
  <span
    class={['fill', { pending: isPending }]}
    data-level={level}
    data-alert-level={alertLevel}
    style:transform="scaleX({Math.min(1, percentage / 100 || 0).toFixed(3)})"
  ></span>
  {#if threshold !== undefined}<i style:left="{Math.min(threshold, 100)}%"></i>{/if}
</span>

<style>
  .track {
    position: relative;
    display: block;
    height: var(--meter-height, 5px);
    background: var(--track);
    border-radius: 3px;
  }

  .fill {
    display: block;
    height: 100%;
    background: var(--control);
    border-radius: inherit;
    transform-origin: left;
  }

  .fill[data-level='LOW'] {
    background: var(--usage-low);
  }

  .fill[data-level='MEDIUM'] {
    background: var(--usage-medium);
  }

  .fill[data-level='HIGH'] {
    background: var(--usage-high);
  }

  .fill.pending {
    background: var(--chart-medium)
      repeating-linear-gradient(120deg, transparent 0 7px, var(--medium-soft) 7px 9px);
  }

  i {
    position: absolute;
    inset-block: -2px;
    width: 2px;
    background: var(--control);
    box-shadow: 0 0 0 1px var(--surface);
  }

  .fill[data-alert-level='MEDIUM'] {
    background: var(--chart-medium);
  }

  .fill[data-alert-level='HIGH'] {
    background: var(--chart-high);
  }
</style>
