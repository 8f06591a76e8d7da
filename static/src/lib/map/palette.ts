/** The colours and the font of the map. */

import { readColours } from '../colours';
import type { Grade } from '../fleet/levels';
import type { Theme } from '../theme.svelte';

export interface MapPalette {
  /** Behind the cells. */
  readonly ground: string;
  readonly surface: string;
  readonly line: string;
  readonly ink: string;
  readonly inkSoft: string;
  readonly track: string;
  readonly levels: Readonly<Record<Grade, string>>;
  /** The same for text on `surface`. */
  readonly textColours: Readonly<Record<Grade, string>>;
  readonly mediumSoft: string;
  readonly high: string;
  /** Readable on the colour of high. */
  readonly mark: string;
  /** Readable on the colour of medium, however pale. */
  readonly mediumMark: string;
  readonly fontFamily: string;
  /** Whether the user asked for more contrast: colours are then always opaque. */
  readonly isStrong: boolean;
}

/** While the figures are old, all levels are grey and differ only in shape and strength. */
export function readPalette(theme: Theme, isStrong: boolean, isStale: boolean): MapPalette {
  return readColours(theme, (colour, fontFamily) => {
    const levels = (prefix: string): MapPalette['levels'] => {
      const of = (level: string) => colour(isStale ? 'ink-soft' : prefix + level);
      const [high, grey] = [of('high'), colour('ink-soft')];
      return { SILENT: high, HIGH: high, UNKNOWN: grey, MEDIUM: of('medium'), LOW: of('low') };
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
