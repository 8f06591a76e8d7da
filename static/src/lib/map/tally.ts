/** Counts the hosts of each group by grade. Pure. */

import { noCounts, type Counts, type Grade } from '../levels';
import type { Arrangement } from './grouping';

export interface Tally {
  readonly hosts: number;
  readonly counts: Counts;
}

/** One tally for each group, in order. */
export function tally({ order, groups }: Arrangement, gradeOf: (index: number) => Grade): Tally[] {
  return groups.map(({ first, end }) => {
    const counts = noCounts();
    for (const index of order.subarray(first, end)) counts[gradeOf(index)] += 1;
    return { hosts: end - first, counts };
  });
}
