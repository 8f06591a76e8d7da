/**
 * Defines the fields of a host's row, and decodes the rows and points that the WebSocket sends.
 *
 * The metrics of one host are a row of numbers, both on the wire and between the worker and the
 * main thread. A row on the wire omits some fields, and has a bit mask of those that it contains. A
 * field's number is its bit in that mask. Rows are decoded in a single pass, because a large fleet
 * sends thousands of them.
 */

import type { Row, Series } from '../generated';

export const FIELD = {
  timestampMs: 0,
  receivedMs: 1,
  level: 2,
  cpu: 3,
  memory: 4,
  swap: 5,
  disk: 6,
  load: 7,
  receivedBps: 8,
  transmittedBps: 9,
  temperature: 10,
  cpuLevel: 11,
  memoryLevel: 12,
  swapLevel: 13,
  diskLevel: 14,
  /**
   * The `fine` fields hold small values with three significant digits, and override the rounded
   * ones.
   */
  fineCpu: 15,
  fineMemory: 16,
  fineSwap: 17,
  fineDisk: 18,
  fineLoad: 19,
  fineReceived: 20,
  fineTransmitted: 21,
  fineTemperature: 22,
  /** The interval that the tracker announces. It arrives with the host's info, not in a row. */
  promisedIntervalMs: 23,
  /** The measured interval, for hosts that announce none. */
  seenIntervalMs: 24,
} as const;

export type FieldName = keyof typeof FIELD;

/** The number of fields per host, and so the stride in an array that holds several hosts. */
export const FIELD_COUNT = 25;

/** The number of fields that a message can hold: all but the two intervals. */
export const SENT_FIELD_COUNT = 23;

/** Messages hold integers. Dividing by the field's entry here yields the real value. */
export const DIVISOR: readonly number[] = [
  1, 1, 1, 10, 10, 10, 10, 100, 1, 1, 1, 1, 1, 1, 1, 1e6, 1e6, 1e6, 1e6, 1e6, 1e6, 1e6, 1e6,
];

/** The interval assumed for a host that announces none, until its second sample. */
export const DEFAULT_INTERVAL_MS = 1_000;

const bit = (field: number) => 1 << field;

const MASK_END = bit(SENT_FIELD_COUNT);

/** The weight of the newest step in the moving average of a measured interval. */
const INTERVAL_WEIGHT = 0.25;

/**
 * Applies one row, `[index, mask, value, …]`, to its host's fields, which begin at `start`. Fields
 * that only a newer server knows come last, and are ignored.
 */
export function readRow(row: Row, fields: Float64Array, start: number, serverTimeMs: number): void {
  // Drop the unknown bits with `%`, because bitwise operators handle only 32 bits.
  const bits = row[1] % MASK_END;
  let next = 2;
  const time = start + FIELD.timestampMs;
  const beforeMs = fields[time] ?? NaN;
  // A host's first timestamp is absolute, and later ones are differences. A row without one is
  // exactly one interval after the previous row.
  if ((bits & bit(FIELD.timestampMs)) !== 0) {
    const value = row[next] ?? NaN;
    next += 1;
    if (Number.isNaN(beforeMs)) fields[time] = value;
    else {
      fields[time] = beforeMs + value;
      measureInterval(fields, start + FIELD.seenIntervalMs, value);
    }
  } else {
    const promisedMs = fields[start + FIELD.promisedIntervalMs] ?? NaN;
    fields[time] = beforeMs + (Number.isNaN(promisedMs) ? DEFAULT_INTERVAL_MS : promisedMs);
  }
  let delayMs = 0;
  if ((bits & bit(FIELD.receivedMs)) !== 0) {
    delayMs = row[next] ?? 0;
    next += 1;
  }
  fields[start + FIELD.receivedMs] = serverTimeMs - delayMs;
  for (let field: number = FIELD.level; field < SENT_FIELD_COUNT; field += 1) {
    if ((bits & bit(field)) === 0) continue;
    fields[start + field] = (row[next] ?? NaN) / (DIVISOR[field] ?? 1);
    next += 1;
  }
}

function measureInterval(fields: Float64Array, at: number, stepMs: number): void {
  if (stepMs <= 0) return;
  const seenMs = fields[at] ?? NaN;
  fields[at] = Number.isNaN(seenMs) ? stepMs : seenMs + INTERVAL_WEIGHT * (stepMs - seenMs);
}

/**
 * Decodes `[timestamp_ms, cpu_tenths, step_ms, cpu_tenths, …]` into alternating timestamps and
 * percentages.
 */
export function readPoints(series: Series): number[] {
  let timestampMs = 0;
  return series.map((value, i) => {
    if (i % 2 === 1) return value / 10;
    timestampMs += value;
    return timestampMs;
  });
}
