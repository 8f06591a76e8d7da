/**
 * Draws the small chart of recent CPU usage in a row of the host table. It draws directly on a
 * canvas, without a chart library, so that a hundred rows are cheap to update.
 */

import type { Attachment } from 'svelte/attachments';
import type { CpuSeries } from '../fleet/series';
import { inFrame, notInFrame } from '../frames';
import { CLOSEST_POINTS_MS } from '../generated/constants';
import type { ChartColours } from '../theme.svelte';

/** The minimum time span that a sparkline shows. */
const SPAN_MS = 120_000;
/**
 * A sparkline also spans at least this many sample intervals. Otherwise a host that samples rarely
 * would have only a few points.
 */
const SPAN_INTERVALS = 24;

/** The line has a gap between two points that are more than this many intervals apart. */
const GAP_INTERVALS = 1.5;

const LINE_WIDTH = 1.5;
const DOT_RADIUS = 1.6;
const MARGIN = 3;

/** The data and colours of one sparkline. */
export interface Spark {
  readonly series: CpuSeries | undefined;
  readonly intervalMs: number;
  readonly colours: ChartColours;
}

/**
 * Returns a Svelte attachment for a canvas. It redraws the canvas when the result of `spark` or the
 * canvas's size changes.
 */
export function sparkline(spark: () => Spark): Attachment<HTMLCanvasElement> {
  return (canvas) => {
    const context = canvas.getContext('2d');
    let wanted: Spark | undefined;
    let width = 0;
    let height = 0;

    const redraw = () => {
      if (context === null || wanted === undefined || width === 0) return;
      const scale = window.devicePixelRatio;
      const [pixelWidth, pixelHeight] = [Math.round(width * scale), Math.round(height * scale)];
      if (canvas.width !== pixelWidth || canvas.height !== pixelHeight) {
        canvas.width = pixelWidth;
        canvas.height = pixelHeight;
      }
      context.setTransform(scale, 0, 0, scale, 0, 0);
      context.clearRect(0, 0, width, height);
      draw(context, width, height, wanted);
    };

    const observer = new ResizeObserver(([entry]) => {
      if (entry === undefined) return;
      ({ width, height } = entry.contentRect);
      inFrame(redraw);
    });
    observer.observe(canvas);

    $effect(() => {
      wanted = spark();
      inFrame(redraw);
    });

    return () => {
      notInFrame(redraw);
      observer.disconnect();
    };
  };
}

function draw(
  context: CanvasRenderingContext2D,
  width: number,
  height: number,
  spark: Spark,
): void {
  const { series, intervalMs, colours } = spark;
  const newestMs = series?.newestMs;
  if (series === undefined || newestMs === undefined) return;
  const spanMs = Math.max(SPAN_MS, SPAN_INTERVALS * intervalMs);
  const x = (timeMs: number) => MARGIN + (1 - (newestMs - timeMs) / spanMs) * (width - 2 * MARGIN);
  // The series drops points that are close together, so the remaining ones can be
  // `CLOSEST_POINTS_MS` apart without a gap.
  const gapMs = Math.max(CLOSEST_POINTS_MS, GAP_INTERVALS * intervalMs);
  // On a square-root scale an idle host has a shape too, and all rows can still be compared.
  const y = (percentage: number) =>
    MARGIN + (1 - Math.sqrt(percentage / 100)) * (height - MARGIN - 1);

  context.lineWidth = LINE_WIDTH;
  context.lineJoin = 'round';
  context.strokeStyle = colours.line;
  context.fillStyle = colours.area;
  for (const run of runs(series, newestMs - spanMs, gapMs)) {
    const [first, last] = [run[0], run.at(-1)];
    if (first === undefined || last === undefined) continue;
    if (run.length === 1) {
      dot(context, x(first.timeMs), y(first.percentage), colours.line);
      context.fillStyle = colours.area;
      continue;
    }
    context.beginPath();
    for (const point of run) context.lineTo(x(point.timeMs), y(point.percentage));
    context.stroke();
    // Continue the path along the bottom edge, to fill the area under the line.
    context.lineTo(x(last.timeMs), height);
    context.lineTo(x(first.timeMs), height);
    context.fill();
  }
  dot(context, x(newestMs), y(series.newest ?? 0), colours.line);
}

function dot(context: CanvasRenderingContext2D, x: number, y: number, colour: string): void {
  context.fillStyle = colour;
  context.beginPath();
  context.arc(x, y, DOT_RADIUS, 0, 2 * Math.PI);
  context.fill();
}

interface TimedPoint {
  readonly timeMs: number;
  readonly percentage: number;
}

/**
 * Splits the points since `fromMs` into unbroken runs. A new run begins wherever two points are
 * more than `gapMs` apart.
 */
export function runs(series: CpuSeries, fromMs: number, gapMs: number): TimedPoint[][] {
  const found: TimedPoint[][] = [];
  let beforeMs = -Infinity;
  series.forEach((timeMs, percentage) => {
    if (timeMs < fromMs) return;
    if (timeMs - beforeMs > gapMs) found.push([]);
    found.at(-1)?.push({ timeMs, percentage });
    beforeMs = timeMs;
  });
  return found;
}
