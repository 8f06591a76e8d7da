<!-- This part of a chart's legend names its thresholds. A click on one edits it. -->
<script lang="ts">
  import type { Chart } from '../../lib/charts/charts';
  import { colourNumber, lineColour } from '../../lib/charts/palette';
  import type { ThresholdLine } from '../../lib/charts/thresholds';
  import { THRESHOLDS } from '../../lib/messages/host-page';

  interface Props {
    chart: Chart;
    thresholds: readonly ThresholdLine[];
    /** Opens the threshold form. It is `undefined` if the visitor may not edit thresholds. */
    change: ((metric: string) => void) | undefined;
  }
  const { chart, thresholds, change }: Props = $props();
</script>

{#each thresholds as threshold (`${threshold.isBelow} ${threshold.value}`)}
  {const { text, names, lines, metric } = $derived(threshold)}
  <small title={text}>
    <span
      style:color={names.length === 1 ? lineColour(colourNumber(chart, lines[0] ?? 0)) : undefined}
    ></span>
    {#if change}
      <button
        type="button"
        class="bare"
        onclick={() => {
          change(metric);
        }}
      >
        {THRESHOLDS.label(chart, threshold)}
      </button>
    {:else}
      {THRESHOLDS.label(chart, threshold)}
    {/if}
  </small>
{/each}

<style>
  small {
    display: flex;
    gap: 0.3rem;
    align-items: center;
    overflow-wrap: anywhere;
  }

  span {
    flex: none;
    width: 0.8rem;
    border-top: 1px dashed;
  }

  button {
    text-decoration: underline var(--line-strong);
    text-underline-offset: 0.2em;

    &:hover {
      color: var(--accent);
    }
  }
</style>
