/**
 * Joins history and live samples into the data of a chart. The functions have no side effects.
 *
 * A "column" is one point in time on the chart. In history, a column can summarise many samples.
 */

import type { HistoryResponse, HistorySeries } from './history';
import { GAP_DISTANCES, type TailSample } from './live-tail';
import { isIn, type Span } from './range';

/** One line over time; `null` is a gap. Each array is as long as the chart's `timesMs`. */
export interface LineData {
  readonly minimum: readonly (number | null)[];
  readonly average: readonly (number | null)[];
  readonly maximum: readonly (number | null)[];
  /** Number of samples in each column. */
  readonly samples: readonly number[];
}

export interface ChartData {
  readonly timesMs: readonly number[];
  readonly lines: readonly LineData[];
}

interface GrowingLine {
  minimum: (number | null)[];
  average: (number | null)[];
  maximum: (number | null)[];
  samples: number[];
}

const emptyLine = (): GrowingLine => ({ minimum: [], average: [], maximum: [], samples: [] });

/**
 * Builds the data of `lines`, each of which is the sum of one or more resources.
 *
 * Live samples begin where history ends. Two samples more than `maxGapMs` apart get a gap between
 * them, unless the host did send the samples in between and only the dashboard missed them.
 */
export function joined(
  lines: readonly (readonly string[])[],
  response: HistoryResponse | undefined,
  tail: readonly TailSample[],
  maxGapMs: number,
): ChartData {
  const timesMs: number[] = [];
  const grown: GrowingLine[] = lines.map(emptyLine);
  if (response !== undefined) addHistory(lines, response, maxGapMs, timesMs, grown);
  const lastMs = timesMs.at(-1);
  // History covers all of its last second, so live samples from that second would be duplicates.
  const restMs = response !== undefined && hasSeconds(response) ? response.stepMs - 1 : 0;
  const historyEndMs = lastMs === undefined ? undefined : lastMs + restMs;
  // The longest distance between the end of history and the first live sample that is not a gap.
  const seamMs = Math.max(maxGapMs, GAP_DISTANCES * (response?.stepMs ?? 0));
  let beforeMs = historyEndMs;
  let allowedMs = seamMs;
  for (const { timestampMs, values, isContinued, unseenMs = 0 } of tail) {
    if (historyEndMs !== undefined && timestampMs <= historyEndMs) continue;
    if (beforeMs !== undefined && timestampMs - beforeMs > allowedMs + unseenMs && !isContinued) {
      timesMs.push((beforeMs + timestampMs) / 2);
      for (const line of grown) push(line, null, null, null, 0);
    }
    timesMs.push(timestampMs);
    lines.forEach((parts, i) => {
      const line = grown[i];
      if (line === undefined) return;
      const value = sum(parts.map((part) => values.get(part) ?? null));
      push(line, value, value, value, value === null ? 0 : 1);
    });
    beforeMs = timestampMs;
    allowedMs = maxGapMs;
  }
  return { timesMs, lines: grown };
}

function addHistory(
  lines: readonly (readonly string[])[],
  response: HistoryResponse,
  maxGapMs: number,
  timesMs: number[],
  grown: GrowingLine[],
): void {
  const all = lines.map((parts) => parts.map((part) => response.series.get(part)));
  const filled = [...response.timestampsMs.keys()].filter((column) =>
    all.some((parts) => parts.some((part) => (part?.average[column] ?? null) !== null)),
  );
  const distances = filled.map((column, i) => column - (filled[i - 1] ?? -1));
  // Stop at the last filled column. The empty columns after it must not be drawn as a gap, because
  // live samples may cover that time.
  filled.forEach((end, i) => {
    const distance = distances[i] ?? 1;
    // Skip the empty columns between two samples of a host whose interval is longer than a column.
    const isUsualDistance =
      (distance - 0.5) * response.stepMs < maxGapMs ||
      isRegular(distances, i) ||
      isAliased(distances, i, response.stepMs);
    for (let column = isUsualDistance ? end : end - distance + 1; column <= end; column += 1) {
      timesMs.push(columnTimeMs(response, column));
      all.forEach((parts, line) => {
        if (grown[line] !== undefined) pushColumn(grown[line], parts, column);
      });
    }
  });
}

/**
 * Whether the distance at `position` is one of three similar distances in a row. Such a distance is
 * the host's sample interval and not a gap. This matters for a host that does not announce its
 * interval, or that had a different interval at the time. The first distance is ignored, because it
 * is measured from the edge of the range.
 */
function isRegular(distances: readonly number[], position: number): boolean {
  return [position - 2, position - 1, position].some((first) => {
    const three = first < 1 ? [] : distances.slice(first, first + 3);
    return three.length === 3 && Math.max(...three) <= GAP_DISTANCES * Math.min(...three);
  });
}

/** No host samples so rarely that it would regularly miss a wider column than this. */
const MAX_ALIASED_STEP_MS = 300_000;

/**
 * Whether a single empty column is one of several nearby. That happens when samples are a little
 * further apart than columns, such as every 5 s in columns of 3 s.
 */
function isAliased(distances: readonly number[], position: number, stepMs: number): boolean {
  if (distances[position] !== 2 || stepMs <= 1_000 || stepMs > MAX_ALIASED_STEP_MS) return false;
  const nearby = distances.slice(Math.max(0, position - 8), position + 9);
  return nearby.filter((distance) => distance === 2).length >= 3;
}

/** Whether the columns hold raw samples and are at most one second wide. */
function hasSeconds({ tier, stepMs }: HistoryResponse): boolean {
  return tier === 'raw' && stepMs <= 1_000;
}

/**
 * The time at which a column is drawn. A one-second column is drawn at its start, and a wider one
 * in its middle. The last column is drawn in the middle of the part that has elapsed.
 */
function columnTimeMs(response: HistoryResponse, column: number): number {
  const { tier, timestampsMs, stepMs, fromMs, toMs } = response;
  const startMs = timestampsMs[column] ?? 0;
  if (hasSeconds(response)) return startMs;
  // A raw column can be wider than the whole range. Its sample must still be drawn inside it.
  const firstMs = tier === 'raw' ? Math.max(startMs, fromMs) : startMs;
  return (firstMs + Math.max(firstMs, Math.min(startMs + stepMs, toMs))) / 2;
}

function pushColumn(
  line: GrowingLine,
  parts: readonly (HistorySeries | undefined)[],
  column: number,
): void {
  const average = sum(parts.map((part) => part?.average[column] ?? null));
  const samples = Math.max(0, ...parts.map((part) => part?.samples[column] ?? 0));
  if (average === null) {
    push(line, null, null, null, samples);
    return;
  }
  const ranges = parts.map((part) => ({
    low: part?.minimum[column] ?? 0,
    high: part?.maximum[column] ?? 0,
  }));
  // The parts of a sum peak at different times, so their maxima must not be added. Use a bound that
  // the sum certainly reached: one part at its maximum, and the others at their minima.
  const lows = sum(ranges.map(({ low }) => low)) ?? 0;
  const highs = sum(ranges.map(({ high }) => high)) ?? 0;
  const minimum = Math.min(average, ...ranges.map(({ low, high }) => low + (highs - high)));
  const maximum = Math.max(average, ...ranges.map(({ low, high }) => high + (lows - low)));
  push(line, minimum, average, maximum, samples);
}

function push(
  line: GrowingLine,
  minimum: number | null | undefined,
  average: number | null,
  maximum: number | null | undefined,
  samples: number,
): void {
  line.minimum.push(minimum ?? null);
  line.average.push(average);
  line.maximum.push(maximum ?? null);
  line.samples.push(samples);
}

function sum(values: readonly (number | null)[]): number | null {
  let total: number | null = null;
  for (const value of values) if (value !== null) total = (total ?? 0) + value;
  return total;
}

/**
 * A custom metric's line has a gap after this many times the usual distance between its values, so
 * a script may be late by more than a whole interval.
 */
const SCRIPT_GAP_DISTANCES = 2.5;

/**
 * A list, such as a host's containers, is reported once per period. Its values stay valid for this
 * many periods.
 */
const LIST_GAP_PERIODS = 3;

/**
 * Builds the data of a series from a list or a script, whose values are usually several columns
 * apart. The line has a gap where the list was not reported for several periods. If the period
 * `everyMs` is unknown, it has a gap where a value came unusually late.
 */
export function joinedSparse(
  series: string,
  response: HistoryResponse | undefined,
  tail: readonly TailSample[],
  everyMs = response?.series.get(series)?.every_ms,
): ChartData {
  const data = joined([[series]], response, tail, Infinity);
  const points = pointsOf(data);
  const [timeMs, average] = response?.series.get(series)?.previous ?? [];
  // Prepend the last value before the range, so that the line enters the chart from the left.
  if (timeMs !== undefined && average !== undefined && timeMs < (points[0]?.timeMs ?? 0)) {
    points.unshift({ timeMs, column: -1, average });
  }
  return withGaps(data, points, response?.stepMs ?? 0, everyMs);
}

/** Builds the data of a stacked chart. It has a gap where its list was unknown or had no values. */
export function joinedStack(
  lines: readonly (readonly string[])[],
  response: HistoryResponse | undefined,
  tail: readonly TailSample[],
  everyMs: number | undefined,
): ChartData {
  const data = joined(lines, response, tail, Infinity);
  return withGaps(data, pointsOf(data), response?.stepMs ?? 0, everyMs);
}

/** A column in which some line has a value. Only the point before the range has an `average`. */
interface Point {
  readonly timeMs: number;
  readonly column: number;
  readonly average?: number;
}

function pointsOf({ timesMs, lines }: ChartData): Point[] {
  return timesMs.flatMap((timeMs, column) =>
    lines.some(({ average }) => (average[column] ?? null) !== null) ? [{ timeMs, column }] : [],
  );
}

/** Reduces `data` to its `points`, and inserts a gap between points that are too far apart. */
function withGaps(
  data: ChartData,
  points: readonly Point[],
  stepMs: number,
  everyMs: number | undefined,
): ChartData {
  const distancesMs = points.slice(1).map(({ timeMs }, i) => timeMs - (points[i]?.timeMs ?? 0));
  const medianMs = distancesMs.toSorted((one, other) => one - other)[distancesMs.length >> 1] ?? 0;
  const maxGapMs =
    everyMs === undefined
      ? SCRIPT_GAP_DISTANCES * Math.max(medianMs, stepMs)
      : LIST_GAP_PERIODS * everyMs + GAP_DISTANCES * stepMs;
  const distances = distancesMs.map((distanceMs) => Math.round(distanceMs / stepMs));
  const timesMs: number[] = [];
  const lines = data.lines.map(emptyLine);
  points.forEach(({ timeMs, column, average }, i) => {
    const distanceMs = distancesMs[i - 1] ?? 0;
    if (distanceMs > maxGapMs && !isAliased(distances, i - 1, stepMs)) {
      timesMs.push(timeMs - distanceMs / 2);
      for (const line of lines) push(line, null, null, null, 0);
    }
    timesMs.push(timeMs);
    lines.forEach((line, position) => {
      const all = data.lines[position];
      const value = average ?? all?.average[column] ?? null;
      push(line, all?.minimum[column], value, all?.maximum[column], all?.samples[column] ?? 1);
    });
  });
  return { timesMs, lines };
}

/** The upper edge of each area in a stacked chart. An item without a value adds no height. */
export function edgesOfStack({ timesMs, lines }: ChartData): (number | null)[][] {
  const isGap = timesMs.map((_, column) => lines.every(({ average }) => average[column] === null));
  const tops = timesMs.map(() => 0);
  return lines.map(({ average }) =>
    tops.map((top, column) =>
      isGap[column] ? null : (tops[column] = top + (average[column] ?? 0)),
    ),
  );
}

/**
 * The line to draw for each item of a stack: its upper edge, or its own maximum where that exceeds
 * the whole stack. Maxima are never added, because items peak at different times.
 */
export function peaksOfStack(
  { lines }: ChartData,
  edges: readonly (readonly (number | null)[])[],
): (number | null)[][] {
  return edges.map((edge, i) =>
    edge.map((value, column) => {
      const peak = lines[i]?.maximum[column] ?? -Infinity;
      return peak > (edges.at(-1)?.[column] ?? Infinity) ? peak : value;
    }),
  );
}

/** The statistics of a line over a range, for the table below its chart. */
export interface Summary {
  readonly latest: number;
  readonly minimum: number;
  /** Weighted by the number of samples in each column. */
  readonly average: number;
  readonly maximum: number;
}

/** Summarises a line over a span; `null` when it has no value there. */
export function summarised(data: ChartData, index: number, { fromMs, toMs }: Span): Summary | null {
  const line = data.lines[index];
  if (line === undefined) return null;
  let [latest, minimum, maximum, total, samples] = [NaN, Infinity, -Infinity, 0, 0];
  data.timesMs.forEach((timeMs, i) => {
    const average = line.average[i] ?? null;
    if (average === null || timeMs < fromMs || timeMs > toMs) return;
    const weight = Math.max(1, line.samples[i] ?? 1);
    latest = average;
    minimum = Math.min(minimum, line.minimum[i] ?? average);
    maximum = Math.max(maximum, line.maximum[i] ?? average);
    total += average * weight;
    samples += weight;
  });
  if (samples === 0) return null;
  return { latest, minimum, average: total / samples, maximum };
}

/** The time of the highest value in a span. For a stack, that is the sum of its lines. */
export function peakMs({ timesMs, lines }: ChartData, span: Span, isStack: boolean): number {
  const heights = timesMs.map((timeMs, i) => {
    const values = isIn(span, timeMs) ? lines.flatMap(({ maximum }) => maximum[i] ?? []) : [];
    return isStack && values.length > 0 ? values.reduce((a, b) => a + b) : Math.max(...values);
  });
  return timesMs[heights.indexOf(Math.max(...heights))] ?? span.toMs;
}

/** The column nearest to a time; -1 when there is none. */
export function nearest(timesMs: readonly number[], instantMs: number): number {
  let [low, high] = [0, timesMs.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((timesMs[middle] ?? 0) < instantMs) low = middle + 1;
    else high = middle;
  }
  const [before, after] = [timesMs[low - 1], timesMs[low]];
  if (before === undefined) return after === undefined ? -1 : low;
  return after !== undefined && after - instantMs < instantMs - before ? low : low - 1;
}

/**
 * Moves the cursor: returns the time `steps` columns after the one nearest to `instantMs`. Only
 * columns that are in the span and have data count; `undefined` when there are none.
 */
export function stepped(
  data: ChartData,
  instantMs: number,
  steps: number,
  { fromMs, toMs }: Span,
): number | undefined {
  const times = data.timesMs.filter(
    (timeMs, i) =>
      timeMs >= fromMs &&
      timeMs <= toMs &&
      data.lines.some((line) => (line.average[i] ?? null) !== null),
  );
  const index = nearest(times, instantMs) + steps;
  return times[Math.min(times.length - 1, Math.max(0, index))];
}

/** The time of the first value of any line; `Infinity` without one. */
export function firstTimeMs({ timesMs, lines }: ChartData): number {
  const hasValue = (column: number) =>
    lines.some(({ average }) => typeof average[column] === 'number');
  return timesMs.find((_, column) => hasValue(column)) ?? Infinity;
}
