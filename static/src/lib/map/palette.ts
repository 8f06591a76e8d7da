/** Reads the theme's colours and font for the map. */

import { readColours } from '../colours';
import type { Grade } from '../fleet/levels';
import type { Theme } from '../theme.svelte';

export interface MapPalette {
  /** The background behind the cells. */
  readonly ground: string;
  readonly surface: string;
  readonly line: string;
  readonly ink: string;
  readonly inkSoft: string;
  readonly track: string;
  readonly levels: Readonly<Record<Grade, string>>;
  /** The colour of each grade for text on `surface`. */
  readonly textColours: Readonly<Record<Grade, string>>;
  readonly mediumSoft: string;
  readonly high: string;
  /** The colour of shapes and text on a HIGH background. */
  readonly mark: string;
  /** The colour of shapes on a MEDIUM background, however pale that is. */
  readonly mediumMark: string;
  readonly fontFamily: string;
  /** Whether the user asked for more contrast: colours are then always opaque. */
  readonly isStrong: boolean;
}

/** With `isStale`, all levels are grey, and differ only in shape and opacity. */
export function readPalette(theme: Theme, isStrong: boolean, isStale: boolean): MapPalette {
  return readColours(theme, (colour, fontFamily) => {
    const levels = (prefix: string): MapPalette['levels'] => {
      const of = (level: string) => colour(isStale ? 'ink-soft' : prefix + level);
      const [high, grey] = [of('high'), colour('ink-soft')];
      return { OFFLINE: high, HIGH: high, UNKNOWN: grey, MEDIUM: of('medium'), LOW: of('low') };
    };
    return {
      ground: colour('ground'),
      surface: colour('surface'),
      line: colour('line-strong'),
      ink: colour('ink'),
      inkSoft: colour('ink-soft'),
      track: colour('track'),
      levels: levels('chart-'),
      textColours: { ...levels(''), LOW: colour(isStale ? 'ink-soft' : 'good') },
      mediumSoft: colour(isStale ? 'surface' : 'medium-soft'),
      high: colour(isStale ? 'ink-soft' : 'high'),
      mark: colour(isStale ? 'surface' : 'high-ink'),
      mediumMark: colour(isStale ? 'surface' : 'chart-medium-ink'),
      fontFamily,
      isStrong,
    };
  });
}
