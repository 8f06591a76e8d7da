/** Levels of resources, and the grades of hosts that every view shows, counts and sorts by. */

import type { Level } from '../generated';

/** A level, or the reason why there is none to trust. A host has exactly one: see `Store.grade`. */
export type Grade = Level | 'UNKNOWN' | 'SILENT';

/** The worst first. An unknown host may be dead, so it stands before those that are merely busy. */
export const GRADES: readonly Grade[] = ['SILENT', 'HIGH', 'UNKNOWN', 'MEDIUM', 'LOW'];

/** Higher for a worse grade; 0 for LOW. */
export const urgency = (grade: Grade): number => GRADES.length - 1 - GRADES.indexOf(grade);

const LEVEL_BY_NUMBER: readonly Level[] = ['LOW', 'MEDIUM', 'HIGH'];

/** The level that a number in a row stands for. */
export const levelOfNumber = (number = NaN): Level | 'UNKNOWN' =>
  LEVEL_BY_NUMBER[number] ?? 'UNKNOWN';

export type Counts = Record<Grade, number>;

export const noCounts = (): Counts => ({ SILENT: 0, HIGH: 0, UNKNOWN: 0, MEDIUM: 0, LOW: 0 });
