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

/** The line colours in the order of use. Orange and yellow come last, as they suggest a warning. */
const LINE_TOKENS = [1, 3, 4, 5, 8, 7, 2, 6].map((number) => `line-${number}`);

/** The CSS colour of a chart's line. */
export const lineColour = (line: number) =>
  `var(--${LINE_TOKENS[line % LINE_TOKENS.length] ?? ''})`;

export function readPalette(theme: Theme): ChartPalette {
  return readColours(theme, (colour, fontFamily) => ({
    lines: LINE_TOKENS.map(colour),
    ink: colour('ink-soft'),
    grid: colour('line'),
    surface: colour('surface'),
    medium: colour('medium'),
    high: colour('high'),
    font: `11px ${fontFamily}`,
  }));
}

const DASHES = [[], [], [6, 3], [2, 3], [10, 3, 2, 3], [6, 3]];

/** From the third line on, dashes help people who cannot distinguish the colours. */
export const dashesOf = (line: number): number[] => [...(DASHES[line % DASHES.length] ?? [])];

/** A computed colour with this opacity: `rgb(1, 2, 3)` becomes `rgba(1, 2, 3, 0.2)`. */
export function faded(colour: string, opacity: number): string {
  return colour.replace(/^rgb\((.*)\)$/, `rgba($1, ${opacity})`);
}
