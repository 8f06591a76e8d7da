<!--
  This is the plot area of a time chart. It draws the lines, and handles the keys and gestures that
  move the cursor, zoom and pan. For screen readers it is a slider whose value is the time at the
  cursor. The parent sets its height with the CSS variable `--plot-height`.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { nearest, stepped } from '../../lib/charts/chart-data';
  import type { Navigation } from '../../lib/charts/navigation.svelte';
  import { plot } from '../../lib/charts/plot.svelte';
  import type { Gestures, Picture } from '../../lib/charts/plot-options';
  import * as messages from '../../lib/messages/host-page';

  interface Props {
    picture: Picture;
    navigation: Navigation;
    /** The time at the cursor. The parent owns it, because several charts may share one cursor. */
    cursorMs: number | undefined;
    setCursor: (atMs: number | undefined) => void;
    /** The formatted value of each line at the cursor, for screen readers. */
    valuesAtCursor: readonly string[] | undefined;
    /** Explains the keys to screen readers. */
    help?: string;
    /** Called when a click, a tap, Enter or Space selects a moment. */
    pin?: ((atMs: number) => void) | undefined;
    /** Called for Escape. Without this handler, the surrounding view gets the key. */
    onescape?: () => void;
    /** Called when the chart library could not be loaded. */
    failed: () => void;
    /** Reports the width in CSS pixels. */
    width?: number;
  }
  let {
    picture,
    navigation,
    cursorMs,
    setCursor,
    valuesAtCursor,
    help,
    pin,
    onescape,
    failed,
    width = $bindable(0),
  }: Props = $props();

  const helpId = $props.id();
  const { chart, data, span } = $derived(picture);

  /** Without a cursor, the slider and the arrow keys start from the pinned moment. */
  const selectedMs = $derived(cursorMs ?? picture.pinnedMs);
  /** The time of the data point that is nearest to the selected time. */
  const pointMs = $derived(
    selectedMs === undefined ? undefined : data.timesMs[nearest(data.timesMs, selectedMs)],
  );
  const valueText = $derived(
    pointMs === undefined
      ? messages.NO_POINT
      : messages.cursorAt(
          pointMs,
          chart.lines.map(({ name }, line) => `${name} ${valuesAtCursor?.[line] ?? ''}`),
        ),
  );

  const gestures: Gestures = {
    point: (atMs) => {
      setCursor(atMs);
    },
    select: (oneMs, otherMs) => {
      navigation.zoomTo(oneMs, otherMs);
    },
    // Read `pin` without tracking it, or a change would rerun the attachment and recreate the
    // chart.
    pin: untrack(() => pin),
    reset: () => {
      // In a chart with `pin`, the clicks that made up the double click have pinned a moment, so
      // undo that.
      if (pin && navigation.pinnedMs !== undefined) navigation.pin(undefined);
      navigation.reset();
    },
  };

  const stepCursor = (points: number) => () => {
    setCursor(stepped(data, selectedMs ?? span.toMs, points, span));
  };
  const pan = (share: number) => () => {
    navigation.move(share);
  };
  const zoom = (factor: number) => () => {
    navigation.scale(factor, cursorMs);
  };
  function pinCursor() {
    pin?.(selectedMs ?? data.timesMs.at(-1) ?? span.toMs);
  }

  const keyActions: Readonly<Record<string, (() => void) | undefined>> = $derived({
    ArrowLeft: stepCursor(-1),
    ArrowRight: stepCursor(1),
    PageDown: stepCursor(-10),
    PageUp: stepCursor(10),
    Home: stepCursor(-Infinity),
    End: stepCursor(Infinity),
    'Shift ArrowLeft': pan(-0.5),
    'Shift ArrowRight': pan(0.5),
    '+': zoom(0.5),
    '=': zoom(0.5),
    '-': zoom(2),
    Enter: pin && pinCursor,
    ' ': pin && pinCursor,
    Escape: onescape,
  });

  function onkeydown(event: KeyboardEvent) {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const shifted = event.shiftKey ? keyActions[`Shift ${event.key}`] : undefined;
    const action = shifted ?? keyActions[event.key];
    if (action === undefined) return;
    event.preventDefault();
    action();
  }
</script>

{#if help}<span id={helpId} hidden>{help}</span>{/if}
<div
  class="plot"
  role="slider"
  tabindex="0"
  aria-label={messages.chartCursor(chart.heading)}
  aria-describedby={help ? helpId : undefined}
  aria-valuemin={span.fromMs}
  aria-valuemax={span.toMs}
  aria-valuenow={pointMs ?? span.toMs}
  aria-valuetext={valueText}
  data-plot
  bind:clientWidth={width}
  {onkeydown}
  onblur={() => {
    setCursor(undefined);
  }}
  {@attach plot({
    picture: () => picture,
    cursorMs: () => cursorMs,
    gestures,
    failed: () => {
      failed();
    },
  })}
></div>

<style>
  .plot {
    height: var(--plot-height);
    overflow: hidden;
    border-radius: 4px;
    scroll-margin-bottom: var(--covered, 0);
    cursor: crosshair;
    touch-action: pan-y pinch-zoom;
    user-select: none;
  }

  :global([aria-busy='true']) .plot {
    opacity: 0.35;
  }

  .plot :global(.u-select) {
    background: color-mix(in srgb, var(--accent) 20%, transparent);
  }

  .plot :global(.u-cursor-x) {
    border-right: 1px solid var(--ink-soft);
  }
</style>
