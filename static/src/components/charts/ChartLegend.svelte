<!-- This legend explains a chart's threshold lines and the band of its usual range. -->
<script lang="ts">
  import type { Chart } from '../../lib/charts/charts';
  import { DASHES } from '../../lib/charts/palette';
  import type { ThresholdLine } from '../../lib/charts/thresholds';
  import * as messages from '../../lib/messages/host-page';

  interface Props {
    chart: Chart;
    thresholds: readonly ThresholdLine[];
    /** Explains the band of the usual range, if the chart has one. */
    usual: string | undefined;
    /** Opens the threshold form. It is `undefined` if the visitor may not edit thresholds. */
    change: ((metric: string) => void) | undefined;
  }
  const { chart, thresholds, usual, change }: Props = $props();
</script>

{#if thresholds.length > 0 || usual}
  <div class="cluster">
    {#each thresholds as threshold (`${threshold.isBelow} ${threshold.value}`)}
      <small title={threshold.text}>
        {#if threshold.names.length === 0}
          <span class="dashes"></span>
        {:else}
          {#each threshold.lines as line (line)}
            <span class="arrow" style:background="var(--line-{(line % DASHES.length) + 1})"></span>
          {/each}
        {/if}
        {#if change}
          <button
            type="button"
            class="link"
            onclick={() => {
              change(threshold.metric);
            }}>{messages.THRESHOLDS.label(chart, threshold)}</button
          >
        {:else}
          {messages.THRESHOLDS.label(chart, threshold)}
        {/if}
      </small>
    {/each}
    {#if usual}<small title={usual}><span class="band"></span>{messages.USUAL}</small>{/if}
  </div>
{/if}

<style>
  div {
    gap: 0 var(--gap);
  }

  small {
    display: flex;
    gap: 0.35rem;
    align-items: center;
    min-height: 1.5rem;
    overflow-wrap: anywhere;
  }

  span {
    flex: none;
    width: 1.375rem;
    print-color-adjust: exact;
  }

  .dashes {
    border-top: 1px dashed var(--high);
  }

  .arrow {
    width: 0.45rem;
    height: 0.6rem;
    clip-path: polygon(0 50%, 100% 0, 100% 100%);
  }

  .band {
    height: 0.7rem;
    background: color-mix(in srgb, var(--ink-soft) 20%, transparent);
  }
</style>
