/** The resource that a tile names: the one that gives the host its level. Pure. */

import type { Columns } from '../store';

export const RESOURCES = ['cpu', 'memory', 'swap', 'disk'] as const;
export type Resource = (typeof RESOURCES)[number];

/** The fullest of the resources at the level of the host; the CPU when that level is low or unknown. */
export function leadingResource(columns: Columns, index: number): Resource {
  const level = columns.level[index] ?? NaN;
  let leading: Resource = 'cpu';
  let most = -1;
  for (const resource of level > 0 ? RESOURCES : []) {
    // Some analyses have a level without a percentage.
    const percentage = (columns[resource][index] ?? 0) || 0;
    if (columns[`${resource}Level`][index] !== level || percentage <= most) continue;
    [leading, most] = [resource, percentage];
  }
  return leading;
}
