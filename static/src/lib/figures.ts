/**
 * The figures of one host as a row of numbers: how the server names them, and how they travel from
 * the worker to the page. The number of a figure is its bit in the mask of a message.
 */

export const FIGURE = {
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
  /** A small value with three significant digits; while present, it replaces the rounded one. */
  fineCpu: 15,
  fineMemory: 16,
  fineSwap: 17,
  fineDisk: 18,
  fineLoad: 19,
  fineReceived: 20,
  fineTransmitted: 21,
  fineTemperature: 22,
  /** As the tracker promises it; comes with the host, not with its figures. */
  promisedIntervalMs: 23,
  /** As measured, for hosts that promise none. */
  seenIntervalMs: 24,
} as const;

export type FigureName = keyof typeof FIGURE;

/** Figures of one host, and so the distance between two hosts in a block. */
export const FIGURES = 25;

/** Figures that a message can hold: all but the intervals. */
export const FIGURES_SENT = 23;

/** Messages hold whole numbers: divided by this, each becomes the figure. */
export const DIVISOR: readonly number[] = [
  1, 1, 1, 10, 10, 10, 10, 100, 1, 1, 1, 1, 1, 1, 1, 1e6, 1e6, 1e6, 1e6, 1e6, 1e6, 1e6, 1e6,
];

/** Interval assumed for a host that promises none, before its second sample. */
export const DEFAULT_INTERVAL_MS = 1_000;
