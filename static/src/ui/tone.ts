/**
 * This module defines tones, which say how good or bad a state is. Each tone has one colour and one
 * shape.
 */

import type { Grade } from '../lib/fleet/levels';

/** `high` and `low` are only for the levels of metrics. Everything else uses `bad` and `good`. */
export type Tone = 'bad' | 'high' | 'warning' | 'unknown' | 'low' | 'good';

export const GRADE_TONES: Readonly<Record<Grade, Tone>> = {
  OFFLINE: 'bad',
  HIGH: 'high',
  UNKNOWN: 'unknown',
  MEDIUM: 'warning',
  LOW: 'low',
};

/** The SVG path of each tone's shape, in a 12 by 12 view box. */
export const SHAPES: Readonly<Record<Tone, string>> = {
  bad: 'M2.5.7 6 4.2 9.5.7l1.8 1.8L7.8 6l3.5 3.5-1.8 1.8L6 7.8l-3.5 3.5L.7 9.5 4.2 6 .7 2.5z',
  high: 'M6 1 11.5 10.7H.5z',
  warning: 'M6 .8 11.2 6 6 11.2.8 6z',
  unknown: 'M1 4.8h10v2.4H1z',
  low: 'M6 1.2a4.8 4.8 0 1 0 0 9.6 4.8 4.8 0 0 0 0-9.6zM6 3a3 3 0 1 1 0 6 3 3 0 0 1 0-6z',
  good: 'M0 6.6 1.8 4.8l2.5 2.5L10.2 1.4 12 3.2 4.3 10.9z',
};
