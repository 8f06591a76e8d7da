/** Draws a chart with uPlot. The instance is created once, and then updated with new data. */

import { untrack } from 'svelte';
import type { Attachment } from 'svelte/attachments';
import { on as listen } from 'svelte/events';
import type uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import { inFrame, notInFrame } from '../frames';
import { printing } from '../printing.svelte';
import { alignedData, MIN_DRAG_PX, plotOptions, type Gestures, type Picture } from './plot-options';

/** Size of a chart on paper, whatever the size of the window. */
const PAPER = { width: 640, height: 170 };

/** The maximum number of columns (points in time) to load. Even a wide screen shows no more. */
const MAX_COLUMNS = 1_200;
const MIN_COLUMNS = 100;

/**
 * How many columns to load: about one per pixel, rounded so that a small resize reloads nothing.
 */
export function columnsFor(widthPx: number): number {
  const stepped = Math.ceil(widthPx / 100) * 100;
  return Math.min(MAX_COLUMNS, Math.max(MIN_COLUMNS, stepped));
}

export interface PlotInput {
  /** Reactive. */
  readonly picture: () => Picture;
  /** Reactive: the time at which all charts have their cursor. */
  readonly cursorMs: () => number | undefined;
  readonly gestures: Gestures;
  /** Called when uPlot could not be loaded. */
  readonly failed: () => void;
}

/**
 * An attachment that draws the picture into its element, and redraws it when the picture changes.
 */
export function plot(input: PlotInput): Attachment<HTMLElement> {
  return (element) => {
    let library: typeof uPlot | undefined;
    let chart: uPlot | undefined;
    /** Identifies the lines that `chart` was created for. Different lines need a new instance. */
    let createdFor = '';
    let picture: Picture | undefined;
    let cursorMs: number | undefined;
    let isGone = false;
    let isUnderMouse = false;

    /** All charts show the cursor, but only the chart under the mouse may move it. */
    const mouseGestures: Gestures = {
      ...input.gestures,
      point: (instantMs) => {
        if (isUnderMouse) input.gestures.point(instantMs);
      },
    };

    // Use the picture's span: after a change of range, uPlot's scale may lag by a few frames.
    const timeAt = (clientX: number) => {
      if (chart === undefined || picture === undefined) return undefined;
      const { left, width } = chart.over.getBoundingClientRect();
      const { fromMs, toMs } = picture.span;
      return fromMs + (toMs - fromMs) * Math.min(1, Math.max(0, (clientX - left) / width));
    };

    const size = () =>
      printing.isActive ? PAPER : { width: element.clientWidth, height: element.clientHeight };

    const draw = () => {
      const { width, height } = size();
      if (library === undefined || picture === undefined || width === 0 || height === 0) return;
      const first = picture;
      const { id, unit, symbol = '', lines } = picture.chart;
      const shape = `${id} ${unit} ${symbol} ${lines.length}`;
      if (chart === undefined || shape !== createdFor) {
        chart?.destroy();
        createdFor = shape;
        chart = new library(
          plotOptions(() => picture ?? first, { width, height }, mouseGestures),
          alignedData(picture),
          element,
        );
      } else {
        const current = chart;
        const data = alignedData(picture);
        current.batch(() => {
          if (current.width !== width || current.height !== height)
            current.setSize({ width, height });
          // Redraws the axes too: the colours may have changed with the theme.
          current.setData(data);
          current.redraw(true, true);
        });
      }
      point();
    };

    /**
     * Shows the cursor at a time that was set in another chart, by touch or by keyboard. uPlot
     * tracks the mouse itself.
     */
    const point = () => {
      if (chart === undefined || isUnderMouse) return;
      // A negative position hides uPlot's cursor.
      const left = cursorMs === undefined ? -10 : chart.valToPos(cursorMs, 'x');
      chart.setCursor({ left, top: cursorMs === undefined ? -10 : 0 }, false);
    };

    const observer = new ResizeObserver(() => {
      inFrame(draw);
    });
    observer.observe(element);

    $effect(() => {
      picture = input.picture();
      if (printing.isActive) untrack(draw);
      else inFrame(draw);
    });

    $effect(() => {
      cursorMs = input.cursorMs();
      inFrame(point);
    });

    const stopListening = listenToPointer(element, timeAt, input.gestures, (isOver) => {
      isUnderMouse = isOver;
    });

    import('uplot').then(
      (module) => {
        library = module.default;
        if (!isGone) inFrame(draw);
      },
      () => {
        if (!isGone) input.failed();
      },
    );

    return () => {
      isGone = true;
      notInFrame(draw);
      notInFrame(point);
      observer.disconnect();
      stopListening();
      chart?.destroy();
    };
  };
}

/**
 * Reports mouse and touch gestures on `element` until the returned function is called. uPlot itself
 * handles only mouse moves and drags, not clicks or touch.
 *
 * `timeAt` converts a horizontal window coordinate to a time. `hover` is told whether a mouse is
 * over the chart, because `:hover` stays on after a touch.
 */
function listenToPointer(
  element: HTMLElement,
  timeAt: (clientX: number) => number | undefined,
  gestures: Gestures,
  hover: (isOver: boolean) => void,
): () => void {
  const stops: (() => void)[] = [];
  let downX: number | undefined;
  const on = (
    name: `pointer${'down' | 'move' | 'up' | 'cancel' | 'leave'}`,
    listener: (event: PointerEvent, isMouse: boolean) => void,
  ) => {
    const call = (event: PointerEvent) => {
      if (event.isPrimary) listener(event, event.pointerType === 'mouse');
    };
    stops.push(listen(element, name, call));
  };

  on('pointerdown', (event, isMouse) => {
    downX = event.button === 0 ? event.clientX : undefined;
    // Keeps the browser from sending mouse events for a tap. The page still scrolls.
    if (!isMouse) event.preventDefault();
  });
  on('pointermove', (event, isMouse) => {
    hover(isMouse);
    if (!isMouse) gestures.point(timeAt(event.clientX));
  });
  on('pointerup', ({ clientX }, isMouse) => {
    // A mouse drag zooms and pins nothing. A finger drag pins the moment at which it ends.
    const isChoice = downX !== undefined && (!isMouse || Math.abs(clientX - downX) < MIN_DRAG_PX);
    downX = undefined;
    const atMs = timeAt(clientX);
    if (!isChoice || atMs === undefined) return;
    if (!isMouse) gestures.point(gestures.pin ? undefined : atMs);
    gestures.pin?.(atMs);
  });
  // The browser has taken over the touch for scrolling.
  on('pointercancel', () => {
    gestures.point(undefined);
  });
  on('pointerleave', (_, isMouse) => {
    downX = undefined;
    hover(false);
    if (isMouse) gestures.point(undefined);
  });
  return () => {
    for (const stop of stops) stop();
  };
}
