/** Reads the theme's colours for charts, and defines the dash patterns of their lines. */

import { readColours } from '../colours';
import type { Theme } from '../theme.svelte';
import type { Chart } from './charts';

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

/** The series that have a colour of their own, in the order of `LINE_TOKENS`. */
const RESOURCES = [
  /^(cpu(_user)?|load_1m|.+:cpu)$/,
  /^(.+:)?memory$/,
  /^(disk|inodes|busy)[:_]/,
  /^swap$/,
  /^network:/,
  /^temperature:/,
];

/**
 * The number of a line's colour. The first line has that of its resource. Further ones, such as a
 * second disk, take the colours that no resource has first. The areas of a stack are items.
 */
export function colourNumber({ lines, stack }: Omit<Chart, 'topic'>, line: number): number {
  const resourceOf = (at: number) =>
    RESOURCES.findIndex((one) => one.test(lines[at]?.parts[0] ?? ''));
  const [first, own] = [resourceOf(0), resourceOf(line)];
  if (stack || first < 0 || lines[0]?.parts[0] === lines[line || -1]?.parts[0]) return line;
  if (line === 0 || (own >= 0 && own !== first)) return own;
  return [...LINE_TOKENS.keys()].filter((one) => one !== first).at(-line) ?? line;
}

/** The CSS colour with this number. */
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
