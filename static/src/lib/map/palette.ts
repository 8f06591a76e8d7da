/** Reads the theme's colours and font for the map. */

import { readColours } from '../colours';
import type { Status } from '../fleet/status';
import type { Theme } from '../theme.svelte';

export interface MapPalette {
  /** The background behind the cells. */
  readonly ground: string;
  readonly surface: string;
  readonly line: string;
  readonly ink: string;
  readonly inkSoft: string;
  readonly track: string;
  readonly fills: Readonly<Record<Status, string>>;
  /** The colour of each status for text on `surface`. */
  readonly textColours: Readonly<Record<Status, string>>;
  readonly mediumSoft: string;
  readonly high: string;
  /** The colour of shapes and text on a red background. */
  readonly mark: string;
  /** The colour of shapes on an amber background, however pale that is. */
  readonly mediumMark: string;
  readonly fontFamily: string;
  /** Whether the user asked for more contrast: colours are then always opaque. */
  readonly isStrong: boolean;
}

/** With `isStale`, all statuses are grey, and differ only in shape and opacity. */
export function readPalette(theme: Theme, isStrong: boolean, isStale: boolean): MapPalette {
  return readColours(theme, (colour, fontFamily) => {
    const byStatus = (prefix: string): MapPalette['fills'] => {
      const of = (name: string) => colour(isStale ? 'ink-soft' : prefix + name);
      const [red, grey] = [of('high'), colour('ink-soft')];
      const others = { warning: of('medium'), ok: of('low') };
      return { offline: red, critical: red, unknown: grey, paused: grey, off: grey, ...others };
    };
    return {
      ground: colour('ground'),
      surface: colour('surface'),
      line: colour('line-strong'),
      ink: colour('ink'),
      inkSoft: colour('ink-soft'),
      track: colour('track'),
      fills: byStatus('chart-'),
      textColours: { ...byStatus(''), ok: colour(isStale ? 'ink-soft' : 'good') },
      mediumSoft: colour(isStale ? 'surface' : 'medium-soft'),
      high: colour(isStale ? 'ink-soft' : 'high'),
      mark: colour(isStale ? 'surface' : 'high-ink'),
      mediumMark: colour(isStale ? 'surface' : 'chart-medium-ink'),
      fontFamily,
      isStrong,
    };
  });
}
