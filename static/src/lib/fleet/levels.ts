/** Defines the analyzer's levels of usage. */

import type { Level } from '../generated';

export const LEVELS: readonly Level[] = ['LOW', 'MEDIUM', 'HIGH'];

/** Decodes a level from the number (0, 1 or 2) that the server sends for it. */
export const levelOfNumber = (number = NaN): Level | undefined => LEVELS[number];

/**
 * A value of the filter term `level:`. It combines usage and status, so that a wall display with
 * `level:high` also shows a host whose disk has failed.
 */
export type Grade = Level | 'UNKNOWN' | 'OFFLINE';

export const GRADES: readonly Grade[] = ['OFFLINE', 'HIGH', 'UNKNOWN', 'MEDIUM', 'LOW'];
