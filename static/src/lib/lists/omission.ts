/** Tells what the items that a list leaves out can be, as `has_all_running` does on the hub. */

import type { List } from '../generated';

/**
 * How many of the omitted items have an unknown state. Stopped containers come last, so a list that
 * still ends with one omits only such containers.
 */
export function unknownOmitted({ columns = [], items, omitted = 0 }: List): number {
  const last = items.at(-1);
  const endsStopped = last !== undefined && last.state === undefined && !last.values?.length;
  return endsStopped && columns.some(({ part_of }) => part_of !== undefined) ? 0 : omitted;
}
