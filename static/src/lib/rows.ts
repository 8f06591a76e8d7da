/** Decodes rows and points of the WebSocket into figures, in one go, as there are many. */

import { DEFAULT_INTERVAL_MS, DIVISOR, FIGURE, FIGURES_SENT } from './figures';
import type { Row, Series } from './generated';

const bit = (figure: number) => 1 << figure;

const MASK_END = bit(FIGURES_SENT);

/** How quickly the measured interval of a host that promises none follows a change. */
const INTERVAL_WEIGHT = 0.25;

/**
 * Applies one row, `[index, mask, value, …]`, to the figures of its host, which begin at `start`.
 * Figures that only a newer server knows come last, and are ignored.
 */
export function readRow(
  row: Row,
  figures: Float64Array,
  start: number,
  serverTimeMs: number,
): void {
  const bits = row[1] % MASK_END;
  let next = 2;
  const time = start + FIGURE.timestampMs;
  const beforeMs = figures[time] ?? NaN;
  if ((bits & bit(FIGURE.timestampMs)) !== 0) {
    const value = row[next] ?? NaN;
    next += 1;
    if (Number.isNaN(beforeMs)) figures[time] = value;
    else {
      figures[time] = beforeMs + value;
      measureInterval(figures, start + FIGURE.seenIntervalMs, value);
    }
  } else {
    const promisedMs = figures[start + FIGURE.promisedIntervalMs] ?? NaN;
    figures[time] = beforeMs + (Number.isNaN(promisedMs) ? DEFAULT_INTERVAL_MS : promisedMs);
  }
  let delayMs = 0;
  if ((bits & bit(FIGURE.receivedMs)) !== 0) {
    delayMs = row[next] ?? 0;
    next += 1;
  }
  figures[start + FIGURE.receivedMs] = serverTimeMs - delayMs;
  for (let figure: number = FIGURE.level; figure < FIGURES_SENT; figure += 1) {
    if ((bits & bit(figure)) === 0) continue;
    figures[start + figure] = (row[next] ?? NaN) / (DIVISOR[figure] ?? 1);
    next += 1;
  }
}

function measureInterval(figures: Float64Array, at: number, stepMs: number): void {
  if (stepMs <= 0) return;
  const seenMs = figures[at] ?? NaN;
  figures[at] = Number.isNaN(seenMs) ? stepMs : seenMs + INTERVAL_WEIGHT * (stepMs - seenMs);
}

/**
 * Reads `[timestamp_ms, cpu_tenths, step_ms, cpu_tenths, …]`; the answer has times and percentages
 * in turn.
 */
export function readPoints(series: Series): number[] {
  let timestampMs = 0;
  return series.map((value, i) => {
    if (i % 2 === 1) return value / 10;
    timestampMs += value;
    return timestampMs;
  });
}
