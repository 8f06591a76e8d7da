import { describe, expect, it } from 'vitest';
import { batchOf, type SampleHost } from '../live/fixtures';
import type { Batch } from '../live/mirror';
import { Fleet } from './fleet.svelte';
import { noCounts } from './status';

function fleetOf(...batches: Batch[]): Fleet {
  const fleet = new Fleet();
  for (const batch of batches) fleet.apply(batch);
  fleet.settle(10_000, 10_000, -Infinity);
  return fleet;
}

const points = (fleet: Fleet, index: number) => {
  const found: number[] = [];
  fleet.series(index)?.forEach((timeMs, percentage) => found.push(timeMs, percentage));
  return found;
};

describe('a fleet', () => {
  it('is unknown until the first snapshot is complete', () => {
    const fleet = fleetOf(batchOf({ 0: { host: 'a' } }, { complete: false }));
    expect([fleet.known, fleet.total, fleet.version]).toEqual([false, 0, 0]);
    fleet.apply(batchOf({ 1: { host: 'b' } }));
    expect([fleet.known, fleet.total]).toEqual([true, 2]);
  });

  it('counts each host once, and no offline, late or unrated one as OK', () => {
    const fleet = fleetOf(
      batchOf({
        0: { host: 'busy', level: 2, receivedMs: 9_900 },
        1: { host: 'late', receivedMs: 6_000 },
        2: { host: 'dead', receivedMs: -9_000 },
        3: { host: 'unrated', level: NaN, receivedMs: 9_900 },
        4: { host: 'well', receivedMs: 9_900 },
      }),
    );
    fleet.setStatuses(new Map([['dead', 'offline']]));
    fleet.settle(10_500, 10_000, -Infinity);
    expect(fleet.counts).toEqual({ ...noCounts(), offline: 1, unknown: 2, ok: 2 });
    expect([fleet.late, fleet.canDetectLateness]).toEqual([1, true]);
    fleet.settle(11_000, 10_000, Infinity);
    expect([fleet.late, fleet.counts.offline, fleet.canDetectLateness]).toEqual([0, 1, false]);
  });

  it('is replaced by a new snapshot once that is complete', () => {
    const fleet = fleetOf(batchOf({ 0: { host: 'a' }, 1: { host: 'gone' } }));
    fleet.keepOnly([0], []);
    fleet.apply(batchOf({ 0: { host: 'x' } }, { generation: 2, complete: false }));
    expect(fleet.store.info(0)?.host).toBe('a');
    fleet.apply(batchOf({ 1: { host: 'y' } }, { generation: 2 }));
    expect([...fleet.store.all()].map((index) => fleet.store.info(index)?.host)).toEqual([
      'x',
      'y',
    ]);
    expect(fleet.store.indexOf('gone')).toBeUndefined();
    expect([fleet.generation, fleet.series(0)]).toEqual([2, undefined]);
  });

  it('keeps nothing of an incomplete snapshot when a newer one comes', () => {
    const fleet = fleetOf(
      batchOf({ 0: { host: 'a' }, 1: { host: 'ghost' } }, { complete: false }),
      batchOf({ 0: { host: 'b' } }, { generation: 2 }),
    );
    expect([...fleet.store.all()].map((index) => fleet.store.info(index)?.host)).toEqual(['b']);
    expect([fleet.total, fleet.store.indexOf('a')]).toEqual([1, undefined]);
  });

  it('has a new version at most twice a second, and only after a change', () => {
    const fleet = fleetOf(batchOf({ 0: { host: 'a' } }));
    expect(fleet.version).toBe(1);
    fleet.apply(batchOf({ 0: { host: 'a' } }));
    fleet.settle(10_100, 10_100, 0);
    expect(fleet.version).toBe(1);
    fleet.settle(10_500, 10_500, 0);
    fleet.settle(11_000, 11_000, 0);
    expect(fleet.version).toBe(2);
  });

  it('has a new version when hosts become late or offline, although nothing arrives', () => {
    const fleet = fleetOf(batchOf({ 0: { host: 'a', receivedMs: 9_900 } }));
    const steps = [11_000, 14_000, 15_000, 30_000, 31_000].map((nowMs) => {
      fleet.settle(nowMs, nowMs, -Infinity);
      return fleet.version;
    });
    expect(steps).toEqual([1, 2, 2, 2, 2]);
    fleet.setStatuses(new Map([['a', 'offline']]));
    fleet.settle(32_000, 32_000, -Infinity);
    expect([fleet.version, fleet.counts.offline]).toEqual([3, 1]);
  });

  it('has a new membership only when hosts come, go or get other labels', () => {
    const fleet = fleetOf(batchOf({ 0: { host: 'a', info: { labels: { role: 'web' } } } }));
    const before = fleet.membership;
    const set = (info: SampleHost['info']) => {
      fleet.apply(batchOf({ 0: { host: 'a', info: { ...info } } }));
      return fleet.membership - before;
    };
    expect(set({ labels: { role: 'web' }, late_samples: 7, causes: ['swap'] })).toBe(0);
    expect(fleet.store.info(0)?.late_samples).toBe(7);
    expect(set({ labels: { role: 'db' } })).toBe(1);
    expect(set({})).toBe(2);
    fleet.apply(batchOf({ 0: { host: 'b' } }));
    expect(fleet.membership).toBe(before + 3);
    fleet.apply(batchOf({}, { gone: Uint32Array.of(0) }));
    expect([fleet.membership, fleet.total]).toEqual([before + 4, 0]);
  });

  it('has a new membership when a host gets a display name', () => {
    const fleet = fleetOf(batchOf({ 0: { host: 'nas' } }));
    const before = fleet.membership;
    fleet.apply(batchOf({ 0: { host: 'nas', info: { display_name: 'Büro NAS' } } }));
    expect([fleet.membership, fleet.store.info(0)?.display_name]).toEqual([before + 1, 'Büro NAS']);
  });

  it('has a new version at once when an index stands for another host', () => {
    const fleet = fleetOf(batchOf({ 0: { host: 'a' }, 1: { host: 'b' } }));
    expect(fleet.version).toBe(1);
    fleet.apply(batchOf({ 0: { host: 'a', info: { late_samples: 1 } } }));
    expect(fleet.version).toBe(1);
    fleet.apply(batchOf({}, { gone: Uint32Array.of(1) }));
    expect(fleet.version).toBe(2);
    fleet.apply(batchOf({ 0: { host: 'x' } }, { generation: 2 }));
    expect(fleet.version).toBe(3);
    const empty = fleetOf(batchOf({}));
    const before = empty.version;
    empty.apply(batchOf({ 0: { host: 'first' } }));
    expect([empty.version, empty.total]).toEqual([before + 1, 1]);
  });

  it('calls listeners with the hosts that changed, those with only new points too', () => {
    const fleet = fleetOf(batchOf({ 0: { host: 'a', timestampMs: 9 }, 1: { host: 'b' } }));
    fleet.keepOnly([0], []);
    const changed: number[][] = [];
    const stop = fleet.onChange((indices) => changed.push(Array.from(indices)));
    fleet.apply(batchOf({ 1: { host: 'b' } }, { points: Float64Array.of(0, 8, 50) }));
    stop();
    fleet.apply(batchOf({ 0: { host: 'a' } }));
    expect(changed).toEqual([[1, 0]]);
  });

  it('keeps points of rows in sight, in the order of time', () => {
    const first = batchOf({ 0: { host: 'a', timestampMs: 3_000 } });
    const fleet = fleetOf(first);
    fleet.apply(batchOf({}, { points: Float64Array.of(0, 1_000, 1) }));
    expect(fleet.series(0)).toBeUndefined();
    fleet.keepOnly([0], []);
    fleet.apply(batchOf({}, { points: Float64Array.of(0, 3_000, 3, 0, 1_000, 1, 0, 2_000, 2) }));
    expect(points(fleet, 0)).toEqual([1_000, 1, 2_000, 2, 3_000, 3]);
    fleet.keepOnly([], []);
    expect(fleet.series(0)).toBeUndefined();
  });

  it('drops later points when a clock is set back', () => {
    const fleet = fleetOf(batchOf({ 0: { host: 'a', timestampMs: 9_000 } }));
    fleet.keepOnly([0], []);
    fleet.apply(batchOf({}, { points: Float64Array.of(0, 8_000, 8, 0, 9_000, 9) }));
    fleet.apply(
      batchOf(
        { 0: { host: 'a', timestampMs: 8_500 } },
        { points: Float64Array.of(0, 8_500, 5, 0, 9_500, 5) },
      ),
    );
    expect(points(fleet, 0)).toEqual([8_000, 8, 8_500, 5]);
  });

  it('has details of a host until another one is looked at', () => {
    const fleet = fleetOf(batchOf({}, { details: [['ghost', null]] }));
    expect([fleet.detail('ghost'), fleet.detail('other')]).toEqual([null, undefined]);
    fleet.keepOnly([], ['other']);
    expect(fleet.detail('ghost')).toBeUndefined();
  });
});
