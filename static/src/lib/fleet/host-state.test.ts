import { expect, it } from 'vitest';
import { minLevels } from '../alerts/colour';
import { alertOf } from '../alerts/fixtures';
import type { AlertEntry } from '../generated';
import { storeOf } from '../live/fixtures';
import { hostProblems } from '../messages/table';
import { sharedStates, stateOf } from './host-state';

const NO_ITEMS = { failed: 0, warning: 0, unknown: 0, unknown_lists: 0 };
const text = (summary: string) => ({ summary, cause: '' });
const DRIVE = alertOf({ kind: 'failed', resource: 'smart:a', level: 'HIGH', text: text('Drive') });
const CLOCK: AlertEntry = alertOf({ kind: 'clock', text: text('Clock') });
delete CLOCK.level;
delete CLOCK.resource;

function describe(host: Parameters<typeof storeOf>[0], raised: AlertEntry[] = []) {
  const store = storeOf(host);
  store.lateCountsFromMs = 0;
  store.setMinLevels(new Map([[host.host, minLevels(raised)]]));
  const state = stateOf(store, 0, store.grade(0, 0), () => raised);
  return [state, hostProblems(store, 0, state, raised, 0).join(', ')];
}

it('only resources make a host high or medium', () => {
  const info = { causes: ['disk:/', 'swap'] };
  expect(describe({ host: 'a', level: 2, info })).toEqual(['high', 'Disk / usage, Swap usage']);
  expect(describe({ host: 'a', level: 1, cpuLevel: 1 })).toEqual(['medium', 'CPU usage']);
  expect(describe({ host: 'a', level: 0 }, [CLOCK, DRIVE])).toEqual(['failed', 'Drive, Clock']);
  expect(describe({ host: 'a', level: 0 })).toEqual(['ok', '']);
});

it('a resource is named with its value, unless that may be of another disk', () => {
  const problems = (disk: number, ...causes: string[]) =>
    describe({ host: 'a', level: 1, diskLevel: 1, disk, memory: 81, info: { causes } })[1];
  expect(problems(84, 'memory', 'disk:/')).toBe('Memory at 81%, Disk / at 84%');
  expect(problems(84, 'disk:/', 'disk:/var')).toBe('Disk / usage, Disk /var usage');
  expect([problems(5, 'disk:/'), problems(97, 'disk:/')]).toEqual(['Disk / usage', 'Disk / usage']);
});

it('a host with an alert or a failed service is never OK', () => {
  const info = { items: { ...NO_ITEMS, failed: 2 } };
  expect(describe({ host: 'a', level: 0, info })).toEqual(['warning', '2 failed']);
  expect(describe({ host: 'a', level: 0 }, [CLOCK])).toEqual(['warning', 'Clock']);
});

it('an unreadable drive is mentioned on a host that is otherwise fine', () => {
  const info = { items: { ...NO_ITEMS, unknown: 1 } };
  expect(describe({ host: 'a', level: 0, info })).toEqual(['ok', '1 unknown']);
});

it('no host is OK while samples cannot arrive, but known problems still count', () => {
  const store = storeOf({ host: 'a', level: 0 }, { host: 'b', level: 2 });
  store.lateCountsFromMs = Infinity;
  expect(sharedStates(store, [0, 1], 0, () => [])).toMatchObject({ LOW: 'unknown', HIGH: 'high' });
});

it('a grade is named by the state that its hosts share', () => {
  const store = storeOf({ host: 'a', level: 2 }, { host: 'b', level: 2 });
  store.lateCountsFromMs = Infinity;
  const named = (...indices: number[]) =>
    sharedStates(store, indices, 0, (host) => (host === 'a' ? [DRIVE] : [])).HIGH;
  expect([named(0), named(1), named(0, 1)]).toEqual(['failed', 'high', 'highOrFailed']);
});
