import { expect, it } from 'vitest';
import { Fleet } from '../fleet/fleet.svelte';
import type { AlertEntry } from '../generated';
import { batchOf } from '../live/fixtures';
import { currentValue } from './current-value';
import { alertOf } from './fixtures';

function present(more: Partial<AlertEntry>, nowMs = 1_000, lateCountsFromMs = 0) {
  const fleet = new Fleet();
  fleet.apply(batchOf({ 0: { host: 'web-1', cpu: 41.2, disk: 93, receivedMs: 1_000 } }));
  fleet.settle(nowMs, nowMs, lateCountsFromMs);
  return currentValue(alertOf(more), fleet, nowMs);
}

it('the current value is that of the resource', () => {
  expect(present({})).toBe('now 41%');
  expect(present({ resource: 'disk:/var' })).toBe('fullest disk now 93%');
});

it.each([{ resource: 'swap' }, { resource: 'load' }, { host: 'gone' }, { cleared_ms: 5 }])(
  'there is no current value with %o',
  (more) => {
    expect(present(more)).toBe('');
  },
);

it('the last value of a late host, or of a disconnected dashboard, is not the current one', () => {
  expect(present({}, 60_000)).toBe('');
  expect(present({}, 1_000, Infinity)).toBe('');
});
