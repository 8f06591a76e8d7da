/**
 * This module defines tones, which say how good or bad a state is. Each tone has one colour and one
 * shape.
 */

export type Tone = 'bad' | 'warning' | 'unknown' | 'good';

/** The SVG path of each tone's shape, in a 12 by 12 view box. */
export const SHAPES: Readonly<Record<Tone, string>> = {
  bad: 'M2.5.7 6 4.2 9.5.7l1.8 1.8L7.8 6l3.5 3.5-1.8 1.8L6 7.8l-3.5 3.5L.7 9.5 4.2 6 .7 2.5z',
  warning: 'M6 .8 11.2 6 6 11.2.8 6z',
  unknown: 'M1 4.8h10v2.4H1z',
  good: 'M0 6.6 1.8 4.8l2.5 2.5L10.2 1.4 12 3.2 4.3 10.9z',
};
