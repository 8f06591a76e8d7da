/**
 * Decides how a host looks on the map, and encodes that as one number, so that a cell is redrawn
 * only when the number changes.
 */

import { STATUS_TONES, STATUSES, type Status } from '../fleet/status';
import type { Columns } from '../fleet/store';

export interface CellLook {
  readonly status: Status;
  /** How strong the colour is, from 0 to `STEPS - 1`. It rises with the host's CPU usage. */
  readonly step: number;
  readonly isLate: boolean;
  readonly hasAlerts: boolean;
  readonly isSilenced: boolean;
}

/** The number of colour strengths for each status. */
export const STEPS = 4;

/**
 * The number of looks without a silence: each status and step, with or without the marks for "late"
 * and "has alerts". The look of a silenced host is encoded by adding this number.
 */
export const LOOKS = STATUSES.length * STEPS * 4;

/**
 * Encodes a host's look. `cpu` is in percent, or `NaN` if it is missing. A host that is offline,
 * unknown or without a CPU value always gets the weakest colour, because its values are stale or
 * missing.
 */
export function lookOf(
  status: Status,
  cpu: number,
  isLate = false,
  hasAlerts = false,
  isSilenced = false,
): number {
  const isWeakest = status === 'offline' || STATUS_TONES[status] === 'unknown' || !(cpu > 0);
  const step = isWeakest ? 0 : Math.min(STEPS - 1, Math.floor((cpu / 100) * STEPS));
  const marks = (isLate ? 2 : 0) + (hasAlerts ? 1 : 0) + (isSilenced ? LOOKS : 0);
  return (STATUSES.indexOf(status) * STEPS + step) * 4 + marks;
}

export function decode(look: number): CellLook {
  const rest = (look % LOOKS) >> 2;
  return {
    status: STATUSES[Math.floor(rest / STEPS)] ?? 'unknown',
    step: rest % STEPS,
    isLate: (look & 2) !== 0,
    hasAlerts: (look & 1) !== 0,
    isSilenced: look >= LOOKS,
  };
}

/**
 * Encodes everything that a tile (a large cell with text) shows as one number: its look, its
 * percentage, and `resource`, the index in `RESOURCES` of the resource that the percentage is for.
 */
export function tileKey(look: number, percentage: number, resource = 0): number {
  // Round as the tile does. The sign tells `0%` from `<1%`, and 0 stands for a missing value.
  const shown = 1 + Math.sign(percentage) + Math.round(percentage) || 0;
  return (look * 4 + resource) * 256 + shown;
}

export const RESOURCES = ['cpu', 'memory', 'swap', 'disk'] as const;
export type Resource = (typeof RESOURCES)[number];

/**
 * The resource whose usage a tile shows. Among the resources that cause the host's level, it is the
 * one with the highest usage. If the host's level is low or unknown, it is the CPU.
 */
export function leadingResource(columns: Columns, index: number): Resource {
  const level = columns.level[index] ?? NaN;
  let leading: Resource = 'cpu';
  let max = -1;
  for (const resource of level > 0 ? RESOURCES : []) {
    // A resource can have a level but no percentage (`NaN`). Count that as 0.
    const percentage = (columns[resource][index] ?? 0) || 0;
    if (columns[`${resource}Level`][index] !== level || percentage <= max) continue;
    [leading, max] = [resource, percentage];
  }
  return leading;
}
