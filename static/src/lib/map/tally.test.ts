import { expect, it } from 'vitest';
import { noCounts } from '../levels';
import { tally } from './tally';

it('each group is counted by itself', () => {
  const grades = ['LOW', 'UNKNOWN', 'SILENT', 'HIGH', 'LOW'] as const;
  const tallies = tally(
    {
      order: Uint32Array.of(4, 2, 0, 1, 3),
      groups: [
        { kind: 'name', key: 'a', first: 0, end: 2 },
        { kind: 'name', key: 'b', first: 2, end: 5 },
      ],
    },
    (index) => grades[index] ?? 'LOW',
  );
  expect(tallies).toEqual([
    { hosts: 2, counts: { ...noCounts(), LOW: 1, SILENT: 1 } },
    { hosts: 3, counts: { ...noCounts(), LOW: 1, UNKNOWN: 1, HIGH: 1 } },
  ]);
});
