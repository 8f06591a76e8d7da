/**
 * Builds the uPlot options of a chart: its scales, axes, lines and bands, thresholds and alerts.
 */

import type uPlot from 'uplot';
import { levelOfAlert } from '../alerts/colour';
import { isolated } from '../fleet/series';
import type { AlertEntry } from '../generated';
import { printing } from '../printing.svelte';
import type { Chart } from './charts';
import { edgesOfStack, peaksOfStack, type ChartData } from './chart-data';
import { colourNumber, dashesOf, faded, type ChartPalette } from './palette';
import { HOUR_MS, type Span } from './range';
import type { ThresholdLine } from './thresholds';
import { axisLabels } from './times';
import { formatAxisValue, symbolOf } from './units';
import type { UsualHour } from './usual';

/** Everything that a chart draws. Each change replaces the whole object. */
export interface Picture {
  readonly chart: Omit<Chart, 'topic'>;
  readonly data: ChartData;
  readonly span: Span;
  /** The thresholds that are drawn across the chart. */
  readonly thresholds: readonly ThresholdLine[];
  readonly palette: ChartPalette;
  /** The alerts whose duration is shaded. Active ones reach to the end of the chart. */
  readonly alerts: readonly Pick<AlertEntry, 'kind' | 'level' | 'since_ms' | 'cleared_ms'>[];
  /** The usual range of the first line, hour by hour. Hours without a usual range are left out. */
  readonly usual: readonly UsualHour[];
  readonly pinnedMs?: number | undefined;
}

/** The callbacks for pointer gestures in a chart. */
export interface Gestures {
  /** The pointer is at a time; `undefined` when it has left. */
  readonly point: (instantMs: number | undefined) => void;
  readonly select: (oneMs: number, otherMs: number) => void;
  readonly reset: () => void;
  /** A click or tap selected a time. Without this callback, a tap leaves the cursor there. */
  readonly pin?: ((instantMs: number) => void) | undefined;
}

/** Each line is three uPlot series: maximum and minimum, which bound its band, and average. */
const SERIES_PER_LINE = 3;

/** A piece of a line that is shorter than this is drawn as a dot of this size. */
const DOT_PX = 4;

/** The distance between the lines that hatch the usual range, in CSS pixels. */
const HATCH_PX = 5;

/** The padding to the right of the lines, in CSS pixels. */
export const RIGHT_PX = 20;

export function axisWidthPx(chart: Picture['chart']): number {
  if (chart.unit === 'load' || ['%', '°C'].includes(symbolOf(chart))) return 44;
  return chart.unit === 'operations' ? 56 : 68;
}

/** A drag shorter than this is a click. */
export const MIN_DRAG_PX = 5;

/** The space that a label on the time axis needs. */
const MINUTE_LABEL_PX = 62;
const SECOND_LABEL_PX = 84;

/** Bytes are written in powers of 1024, so only these steps of an axis have round labels. */
const BYTE_STEPS = Array.from({ length: 54 }, (_, power) => 2 ** power);

/** The top of a percentage axis. It is above 100, so that a line at 100 % is not clipped. */
const TOP_PERCENTAGE = 102;

/** The tops of a percentage axis that fits low values. Few steps keep the axis still. */
const LOW_TOPS = [10, 20, 40, 60];

/**
 * An axis is stretched by at most this factor to show a threshold; more would flatten the lines.
 */
const MAX_STRETCH = 3;

/** The areas of a stack do not overlap, so they can be more opaque than bands. */
const STACK_OPACITY = 0.35;

/** The opacity of the outline along the maxima. Without it, a one-column peak is hard to see. */
const PEAK_OPACITY = 0.35;

/**
 * Converts a picture to uPlot's data. A line's band spans its minimum to its maximum. In a stacked
 * chart, the band is the item's area, and reaches down to the line below.
 */
export function alignedData({ chart, data }: Picture): uPlot.AlignedData {
  if (!chart.stack) {
    const columns = data.lines.flatMap((line) => [line.maximum, line.minimum, line.average]);
    return [data.timesMs, ...columns] as uPlot.AlignedData;
  }
  const edges = edgesOfStack(data);
  const columns = peaksOfStack(data, edges).flatMap((peaks, i) => [
    edges[i],
    edges[i - 1] ?? peaks.map((value) => (value === null ? null : 0)),
    peaks,
  ]);
  return [data.timesMs, ...columns] as uPlot.AlignedData;
}

export function plotOptions(
  picture: () => Picture,
  size: { width: number; height: number },
  gestures: Gestures,
): uPlot.Options {
  const { chart } = picture();
  // Use fainter bands when there are many lines, because they overlap.
  const opacity = chart.stack ? STACK_OPACITY : chart.lines.length > 2 ? 0.1 : 0.16;
  const ink = () => picture().palette.ink;
  return {
    ...size,
    ms: 1,
    legend: { show: false },
    padding: [8, RIGHT_PX, 0, 0],
    scales: {
      x: {
        time: true,
        range: () => [picture().span.fromMs, picture().span.toMs],
      },
      y: {
        range: (plot, lowest, highest) => {
          const thresholds = picture().thresholds.map(({ value }) => value);
          const range = valueRange(picture().chart, lowest, highest, thresholds);
          plot.root.dataset.top = String(range[1]);
          return range;
        },
      },
    },
    axes: [
      {
        stroke: ink,
        grid: { show: false },
        ticks: { show: false },
        font: picture().palette.font,
        size: 22,
        gap: 6,
        // Labels with seconds are wider. They appear when the chart is zoomed in so far that 30 s
        // of the axis has room for a label.
        space: (_, _axis, fromMs, toMs, widthPx) =>
          (30_000 * widthPx) / (toMs - fromMs) < MINUTE_LABEL_PX
            ? MINUTE_LABEL_PX
            : SECOND_LABEL_PX,
        // Leave out a label that the chart's right edge would cut.
        values: (plot, splits, _axis, _space, stepMs) => {
          const endPx = plot.bbox.width / devicePixelRatio + RIGHT_PX;
          const halfPx = (stepMs < 60_000 ? SECOND_LABEL_PX : MINUTE_LABEL_PX) / 3;
          const fitting = splits.filter((atMs) => plot.valToPos(atMs, 'x') + halfPx <= endPx);
          return axisLabels(fitting, stepMs);
        },
      },
      {
        stroke: ink,
        grid: { stroke: () => faded(picture().palette.grid, 0.7), width: 1 },
        ticks: { show: false },
        font: picture().palette.font,
        size: axisWidthPx(chart),
        gap: 6,
        space: (_, _axis, _bottom, _top, heightPx) => Math.max(32, heightPx / 8),
        ...(chart.symbol === 'B' && { incrs: BYTE_STEPS }),
        values: (_, splits) => splits.map((value) => formatAxisValue(chart, value)),
      },
    ],
    series: [{}, ...chart.lines.flatMap((_, i) => lineSeries(picture, i))],
    bands: chart.lines.map((_, i) => ({
      series: [1 + i * SERIES_PER_LINE, 2 + i * SERIES_PER_LINE],
      fill: () => faded(colourOf(picture(), i), opacity),
    })),
    cursor: {
      y: false,
      drag: { x: true, y: false, setScale: false, dist: MIN_DRAG_PX },
      points: {
        size: 7,
        width: 2,
        stroke: (_, index) => colourOf(picture(), lineOf(index)),
        fill: () => picture().palette.surface,
      },
      // Only the average has a dot at the cursor, not the edges of the band.
      dataIdx: (_, index, closest) => (isAverage(index) ? closest : null),
      bind: {
        dblclick: () => () => {
          gestures.reset();
          return null;
        },
      },
    },
    hooks: {
      drawAxes: [
        (plot) => {
          drawUsual(plot, picture());
          drawAlerts(plot, picture());
          drawThresholds(plot, picture());
          drawPin(plot, picture());
        },
      ],
      setCursor: [
        (plot) => {
          // uPlot also calls this hook when the data changes. That is wanted: as the chart
          // advances, the time under a resting mouse changes.
          const { left = -1 } = plot.cursor;
          if (left >= 0) gestures.point(plot.posToVal(left, 'x'));
        },
      ],
      setSelect: [
        (plot) => {
          const { left, width } = plot.select;
          if (width < MIN_DRAG_PX) return;
          gestures.select(plot.posToVal(left, 'x'), plot.posToVal(left + width, 'x'));
          plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
        },
      ],
    },
  };
}

function lineSeries(picture: () => Picture, index: number): uPlot.Series[] {
  const colour = () => colourOf(picture(), index);
  const isStacked = picture().chart.stack !== undefined;
  const edge: uPlot.Series = { width: 0, points: { show: false } };
  return [
    isStacked ? edge : { ...edge, width: 1, stroke: () => faded(colour(), PEAK_OPACITY) },
    edge,
    {
      width: isStacked ? 1 : 1.5,
      stroke: colour,
      dash: isStacked ? [] : dashesOf(index),
      ...(!isStacked && { fill: (plot) => softFill(plot, colour(), picture().chart.lines.length) }),
      points: {
        show: true,
        size: DOT_PX,
        width: 0,
        fill: colour,
        filter: (plot, seriesIndex) => {
          const px = (column: number) => plot.valToPos(plot.data[0][column] ?? NaN, 'x');
          const isTiny = (first: number, last: number) => px(last) - px(first) < DOT_PX;
          return isolated(Array.from(plot.data[seriesIndex] ?? []), isTiny);
        },
      },
    },
  ];
}

/** The fill below a line fades towards the axis. Printers render a flat colour better. */
function softFill({ ctx, bbox }: uPlot, colour: string, lines: number): CanvasGradient | string {
  // The fills of several lines overlap.
  const opacity = 0.6 / (lines + 1);
  // uPlot also asks for the fill before it has a size.
  if (printing.isActive || !(bbox.height > 0)) return faded(colour, opacity / 3);
  const gradient = ctx.createLinearGradient(0, bbox.top, 0, bbox.top + bbox.height);
  gradient.addColorStop(0, faded(colour, opacity));
  gradient.addColorStop(1, faded(colour, opacity / 5));
  return gradient;
}

function colourOf({ chart, palette }: Picture, line: number): string {
  if (chart.lines[line]?.isOthers) return palette.ink;
  return palette.lines[colourNumber(chart, line) % palette.lines.length] ?? palette.ink;
}

function isAverage(seriesIndex: number): boolean {
  return seriesIndex % SERIES_PER_LINE === 0;
}

function lineOf(seriesIndex: number): number {
  return Math.max(0, Math.ceil(seriesIndex / SERIES_PER_LINE) - 1);
}

/**
 * The range of the vertical axis. It includes nearby thresholds, and also zero unless the chart
 * shows temperatures.
 */
export function valueRange(
  { unit, fitsAxis }: Pick<Chart, 'unit' | 'fitsAxis'>,
  lowest: number | null,
  highest: number | null,
  thresholds: readonly number[] = [],
): [number, number] {
  if (unit === 'percentage') {
    const fitted = LOW_TOPS.find((top) => fitsAxis && (highest ?? Infinity) * 1.1 <= top);
    return [0, fitted ?? TOP_PERCENTAGE];
  }
  const [bottom, top] = rangeOfLines(unit, lowest, highest);
  const near = thresholds.filter(
    (threshold) => Math.abs(threshold - bottom) <= MAX_STRETCH * (top - bottom),
  );
  return [Math.min(bottom, ...near), Math.max(top, ...near.map((threshold) => threshold * 1.05))];
}

function rangeOfLines(
  unit: Exclude<Chart['unit'], 'percentage'>,
  lowest: number | null,
  highest: number | null,
): [number, number] {
  const top = Math.max(0, highest ?? 0) * 1.15;
  switch (unit) {
    case 'load':
      return [0, Math.max(1, top)];
    case 'rate':
      return [0, Math.max(1_000, top)];
    case 'operations':
      return [0, Math.max(10, top)];
    case 'plain': {
      const bottom = Math.min(0, lowest ?? 0) * 1.15;
      return [bottom, top === bottom ? 1 : top];
    }
    case 'celsius': {
      const middle = ((lowest ?? 40) + (highest ?? 40)) / 2;
      const half = Math.max(10, (((highest ?? 40) - (lowest ?? 40)) / 2) * 1.2);
      return [Math.floor(middle - half), Math.ceil(middle + half)];
    }
  }
}

/**
 * Hatches the usual range of each hour, behind everything else and as far as the axis reaches. A
 * plain shade would look like that of an alert, or like the fill below a line.
 */
function drawUsual(plot: uPlot, { usual, palette, span }: Picture): void {
  if (usual.length === 0) return;
  const { ctx, bbox } = plot;
  const at = (value: number, scale: 'x' | 'y') => Math.round(plot.valToPos(value, scale, true));
  const ratio = window.devicePixelRatio;
  ctx.save();
  ctx.beginPath();
  ctx.rect(bbox.left, bbox.top, bbox.width, bbox.height);
  ctx.clip();
  ctx.beginPath();
  for (const { timestamp_ms, low, high } of usual) {
    const left = at(Math.max(span.fromMs, timestamp_ms), 'x');
    const right = at(Math.min(span.toMs, timestamp_ms + HOUR_MS), 'x');
    const top = at(high, 'y');
    ctx.rect(left, top, right - left, at(low, 'y') - top);
  }
  ctx.clip();
  ctx.beginPath();
  for (let x = bbox.left - bbox.height; x < bbox.left + bbox.width; x += HATCH_PX * ratio) {
    ctx.moveTo(x, bbox.top + bbox.height);
    ctx.lineTo(x + bbox.height, bbox.top);
  }
  ctx.lineWidth = ratio;
  ctx.strokeStyle = faded(palette.ink, 0.3);
  ctx.stroke();
  ctx.restore();
}

/** Shades the time of each alert, with a line where it was raised and where it was cleared. */
function drawAlerts(plot: uPlot, { alerts, palette, span }: Picture): void {
  const { ctx, bbox } = plot;
  const at = (atMs: number) => Math.round(plot.valToPos(atMs, 'x', true));
  const line = Math.max(1, Math.round(window.devicePixelRatio));
  ctx.save();
  for (const alert of alerts) {
    const [{ since_ms, cleared_ms }, level] = [alert, levelOfAlert(alert)];
    const colour =
      level === 'HIGH' ? palette.high : level === 'MEDIUM' ? palette.medium : palette.ink;
    const left = at(Math.max(span.fromMs, since_ms));
    const right = at(Math.min(span.toMs, cleared_ms ?? span.toMs));
    ctx.fillStyle = faded(colour, 0.1);
    ctx.fillRect(left, bbox.top, Math.max(line, right - left), bbox.height);
    ctx.fillStyle = faded(colour, 0.8);
    if (since_ms > span.fromMs) ctx.fillRect(left, bbox.top, line, bbox.height);
    if (cleared_ms !== undefined && cleared_ms < span.toMs) {
      ctx.fillRect(right, bbox.top, line, bbox.height);
    }
  }
  ctx.restore();
}

/** A threshold of one line among several has that line's colour, and any other is grey. */
function drawThresholds(plot: uPlot, picture: Picture): void {
  const { ctx, bbox } = plot;
  const ratio = window.devicePixelRatio;
  ctx.save();
  ctx.lineWidth = ratio;
  ctx.setLineDash([4 * ratio, 4 * ratio]);
  for (const { value, names, lines } of picture.thresholds) {
    const colour = names.length === 1 ? colourOf(picture, lines[0] ?? 0) : picture.palette.ink;
    ctx.strokeStyle = faded(colour, 0.6);
    const y = Math.round(plot.valToPos(value, 'y', true));
    if (y < bbox.top || y > bbox.top + bbox.height) continue;
    ctx.beginPath();
    ctx.moveTo(bbox.left, y + 0.5);
    ctx.lineTo(bbox.left + bbox.width, y + 0.5);
    ctx.stroke();
  }
  ctx.restore();
}

function drawPin(plot: uPlot, { pinnedMs, palette }: Picture): void {
  if (pinnedMs === undefined) return;
  const { ctx, bbox } = plot;
  const half = Math.round(window.devicePixelRatio);
  ctx.save();
  ctx.fillStyle = palette.ink;
  const x = Math.round(plot.valToPos(pinnedMs, 'x', true));
  ctx.fillRect(x - half, bbox.top, 2 * half, bbox.height);
  ctx.restore();
}
