<!--
  This component marks alerts along the upper edge of a chart. A mark shows its alerts on hover or
  focus, and a click zooms to their time. Tab moves the focus to one mark, and the arrow keys move
  it between marks.
-->
<script lang="ts">
  import { marksOf } from '../../lib/alerts/marks';
  import type { Chart } from '../../lib/charts/charts';
  import type { Navigation } from '../../lib/charts/navigation.svelte';
  import { axisWidthPx, RIGHT_PX } from '../../lib/charts/plot-options';
  import type { Span } from '../../lib/charts/range';
  import type { AlertEntry } from '../../lib/generated';
  import * as messages from '../../lib/messages/alerts';

  interface Props {
    chart: Chart;
    alerts: readonly AlertEntry[];
    span: Span;
    nowMs: number;
    /** The chart's width in pixels, including its axis. */
    width: number;
    navigation: Navigation;
  }
  const { chart, alerts, span, nowMs, width, navigation }: Props = $props();

  const MARGIN = 0.5;
  const MIN_MARGIN_MS = 60_000;

  const left = $derived(axisWidthPx(chart));
  const marks = $derived(marksOf(alerts, span, nowMs, width - left - RIGHT_PX));
  let chosen = $state(0);
  const tabbed = $derived(Math.min(chosen, marks.length - 1));

  function zoomTo(list: readonly AlertEntry[]) {
    const fromMs = Math.min(...list.map(({ since_ms }) => since_ms));
    const toMs = Math.max(...list.map(({ cleared_ms }) => cleared_ms ?? nowMs));
    const marginMs = Math.max(MIN_MARGIN_MS, (toMs - fromMs) * MARGIN);
    navigation.zoomTo(fromMs - marginMs, Math.min(nowMs, toMs + marginMs));
  }

  function onkeydown(event: KeyboardEvent) {
    const steps = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    const { currentTarget } = event;
    if (steps === undefined || !(currentTarget instanceof HTMLElement)) return;
    event.preventDefault();
    const buttons = currentTarget.parentElement?.querySelectorAll('button') ?? [];
    buttons[tabbed + steps]?.focus();
  }
</script>

{#if marks.length > 0}
  <div
    class="marks"
    role="group"
    aria-label={messages.MARKS_LABEL(chart.heading)}
    style:left="{left}px"
    style:right="{RIGHT_PX}px"
  >
    {#each marks as mark, i (mark.alerts[0]?.id)}
      {const text = $derived(messages.marks(mark.alerts))}
      <button
        type="button"
        class="bare"
        tabindex={i === tabbed ? 0 : -1}
        aria-label={messages.MARK_ACTION(text)}
        data-level={mark.level}
        data-mark
        style:left="{mark.from * 100}%"
        style:width="{(mark.to - mark.from) * 100}%"
        onfocus={() => {
          chosen = i;
        }}
        onclick={() => {
          zoomTo(mark.alerts);
        }}
        {onkeydown}
      >
        <span class="bar"></span>
        <span class={['tip', { late: mark.from > 0.5 }]} aria-hidden="true">
          {text} <small>{messages.marksUtc(mark.alerts)}</small>
        </span>
      </button>
    {/each}
  </div>
  <ul class="on-paper" aria-hidden="true">
    {#each alerts as alert (alert.id)}<li>{messages.mark(alert)}</li>{/each}
  </ul>
{/if}

<style>
  .marks {
    position: absolute;
    top: 0;
    height: 1rem;
    pointer-events: none;
  }

  button {
    --colour: var(--ink-soft);
    position: absolute;
    inset-block: 0;
    min-height: 0;
    pointer-events: auto;
  }

  [data-level='HIGH'] {
    --colour: var(--high);
  }

  [data-level='MEDIUM'] {
    --colour: var(--medium);
  }

  .bar {
    position: absolute;
    inset: 0 0 auto;
    height: 4px;
    background: var(--colour);
    border-radius: 3px;
  }

  .tip {
    position: absolute;
    top: 1.1rem;
    left: 0;
    z-index: 2;
    display: none;
    width: max-content;
    max-width: min(20rem, 70vw);
    padding: 0.4rem 0.6rem;
    font-size: var(--text-small);
    text-align: left;
    color: var(--ink);
    background: var(--surface);
    border: 1px solid var(--line-strong);
    border-left: 3px solid var(--colour);
    border-radius: var(--radius-small);
    box-shadow: var(--shadow);
    pointer-events: none;
  }

  .late {
    right: 0;
    left: auto;
  }

  small {
    display: block;
  }

  button:is(:hover, :focus-visible) .tip {
    display: block;
  }

  .on-paper {
    display: none;
    margin: 0.2rem 0 0;
    padding-left: 1.2rem;
    font-size: var(--text-small);
  }

  @media print {
    .marks {
      display: none;
    }

    .on-paper {
      display: block;
    }
  }
</style>
