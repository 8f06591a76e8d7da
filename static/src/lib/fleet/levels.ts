/** Defines the grade of a host, by which every view shows, counts and sorts it. */

import type { Level } from '../generated';

/**
 * A level, or the reason why no level can be trusted: `UNKNOWN`, or `OFFLINE` for an offline host.
 * Each host has exactly one grade: see `Store.grade`.
 */
export type Grade = Level | 'UNKNOWN' | 'OFFLINE';

/** The worst first. An unknown host may be down, so it ranks above hosts that are merely busy. */
export const GRADES: readonly Grade[] = ['OFFLINE', 'HIGH', 'UNKNOWN', 'MEDIUM', 'LOW'];

/** Higher for a worse grade; 0 for LOW. */
export const urgency = (grade: Grade): number => GRADES.length - 1 - GRADES.indexOf(grade);

export const LEVELS: readonly Level[] = ['LOW', 'MEDIUM', 'HIGH'];

/** Decodes a level from the number (0, 1 or 2) that the server sends for it. */
export const levelOfNumber = (number = NaN): Level | 'UNKNOWN' =>
  LEVELS[number] ?? 'UNKNOWN';

export type Counts = Record<Grade, number>;

export const noCounts = (): Counts => ({ OFFLINE: 0, HIGH: 0, UNKNOWN: 0, MEDIUM: 0, LOW: 0 });
