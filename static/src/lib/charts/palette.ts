/** Reads the theme's colours for charts, and defines the dash patterns of their lines. */

import { readColours } from '../colours';
import type { Theme } from '../theme.svelte';

export interface ChartPalette {
  /** One for each line of a chart, in order. */
  readonly lines: readonly string[];
  readonly ink: string;
  readonly grid: string;
  readonly surface: string;
  readonly medium: string;
  readonly high: string;
  readonly font: string;
}

const LINE_COLOURS = 6;

export function readPalette(theme: Theme): ChartPalette {
  return readColours(theme, (colour, fontFamily) => ({
    lines: Array.from({ length: LINE_COLOURS }, (_, i) => colour(`line-${i + 1}`)),
    ink: colour('ink-soft'),
    grid: colour('line'),
    surface: colour('surface'),
    medium: colour('medium'),
    high: colour('high'),
    font: `12px ${fontFamily}`,
  }));
}

/** Dashes distinguish lines for people who cannot distinguish their colours. */
export const DASHES: readonly (readonly number[])[] = [
  [],
  [6, 3],
  [2, 3],
  [10, 3, 2, 3],
  [],
  [6, 3],
];

/** A computed colour with this opacity: `rgb(1, 2, 3)` becomes `rgba(1, 2, 3, 0.2)`. */
export function faded(colour: string, opacity: number): string {
  return colour.replace(/^rgb\((.*)\)$/, `rgba($1, ${opacity})`);
}
