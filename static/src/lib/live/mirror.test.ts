import { describe, expect, it } from 'vitest';
import type { Row } from '../generated';
import { changesOf, snapshotOf } from './fixtures';
import { BATCH_HOSTS, Mirror, type Batch } from './mirror';
import { FIELD, FIELD_COUNT } from './rows';

const TIME = 1 << FIELD.timestampMs;
const CPU = 1 << FIELD.cpu;

function mirrorOf(count: number): Mirror {
  const mirror = new Mirror();
  const hosts = Array.from({ length: count }, (_, i): [number, { host: string }] => [
    i,
    { host: `h-${i}` },
  ]);
  mirror.snapshot(
    snapshotOf(
      hosts,
      hosts.map(([index]): Row => [index, TIME | CPU, 9_000, 10 * index]),
    ),
  );
  return mirror;
}

function next(mirror: Mirror): Batch {
  const batch = mirror.next();
  if (batch === null) throw new Error('no batch');
  return batch;
}

const cpus = (batch: Batch) =>
  Array.from(batch.indices, (index, i) => [index, batch.fields[i * FIELD_COUNT + FIELD.cpu]]);

describe('the mirror', () => {
  it('hands over a whole snapshot, and then nothing', () => {
    const mirror = mirrorOf(2);
    const batch = next(mirror);
    expect(batch).toMatchObject({ generation: 1, complete: true });
    expect(batch).toMatchObject({ pushIntervalMs: 80, addHostCommand: 'add' });
    expect(batch.hosts.map(([index]) => index)).toEqual([0, 1]);
    expect(cpus(batch)).toEqual([
      [0, 0],
      [1, 1],
    ]);
    expect(mirror.next()).toBeNull();
  });

  it('hands over a large snapshot in batches, the hosts of each before their fields', () => {
    const mirror = mirrorOf(BATCH_HOSTS + 1);
    const first = next(mirror);
    expect([first.complete, first.indices.length]).toEqual([false, BATCH_HOSTS]);
    mirror.changes(changesOf({ rows: [[0, CPU, 990]] }));
    const second = next(mirror);
    expect(second.complete).toBe(true);
    expect(second.indices).toContain(BATCH_HOSTS);
  });

  it('is complete when the rest of a snapshot is gone, and not when other hosts came instead', () => {
    const mirror = mirrorOf(BATCH_HOSTS + 2);
    expect(next(mirror).complete).toBe(false);
    mirror.changes(changesOf({ rows: [[0, CPU, 990]], gone: [BATCH_HOSTS] }));
    mirror.changes(changesOf({ gone: [BATCH_HOSTS + 1] }));
    const batch = next(mirror);
    expect([batch.complete, cpus(batch)]).toEqual([true, [[0, 99]]]);
  });

  it('is not complete while a host of the snapshot waits behind others', () => {
    const mirror = mirrorOf(2 * BATCH_HOSTS + 1);
    mirror.changes(changesOf({ gone: [0] }));
    expect([next(mirror).complete, next(mirror).complete]).toEqual([false, true]);
  });

  it('hands over the newest fields, however often a host changed', () => {
    const mirror = mirrorOf(2);
    next(mirror);
    mirror.changes(changesOf({ rows: [[1, CPU, 500]] }));
    mirror.changes(changesOf({ rows: [[1, CPU, 600]] }));
    const batch = next(mirror);
    expect(cpus(batch)).toEqual([[1, 60]]);
    expect(batch.arrived).toBe(2);
    expect(batch.fields[FIELD.timestampMs]).toBe(11_000);
  });

  it('keeps every point of a row in sight, and of no other', () => {
    const mirror = mirrorOf(2);
    next(mirror);
    mirror.keepOnly([1]);
    mirror.changes(
      changesOf({
        rows: [
          [0, CPU, 5],
          [1, CPU, 500],
        ],
      }),
    );
    mirror.changes(
      changesOf({
        rows: [[1, CPU, 600]],
        points: [
          [1, 8_500, 70],
          [0, 8_000, 1],
        ],
      }),
    );
    mirror.points([[1, [7_000, 10, 1_000, 20]]]);
    expect(Array.from(next(mirror).points)).toEqual([
      1, 7_000, 1, 1, 8_000, 2, 1, 10_000, 50, 1, 11_000, 60, 1, 8_500, 7,
    ]);
    mirror.keepOnly([]);
    mirror.changes(changesOf({ rows: [[1, CPU, 1]] }));
    expect(next(mirror).points).toHaveLength(0);
  });

  it('lists an index that was given to another host as gone first', () => {
    const mirror = mirrorOf(1);
    next(mirror);
    mirror.changes(changesOf({ gone: [0] }));
    mirror.changes(changesOf({ hosts: [[0, { host: 'other' }]], rows: [[0, TIME, 3_000]] }));
    const batch = next(mirror);
    expect(Array.from(batch.gone)).toEqual([0]);
    expect(batch.hosts).toEqual([[0, { host: 'other' }]]);
    expect(batch.fields[FIELD.timestampMs]).toBe(3_000);
    expect(batch.fields[FIELD.cpu]).toBeNaN();
  });

  it('hands over the states that changed, and only those', () => {
    const mirror = mirrorOf(1);
    next(mirror);
    mirror.setHubStates({ link: { state: 'closed', since_ms: 5 } });
    mirror.recordTime(12_000, 0);
    const batch = next(mirror);
    expect([batch.link?.state, batch.history, batch.pipeline]).toEqual([
      'closed',
      undefined,
      undefined,
    ]);
  });

  it('forgets everything with another snapshot', () => {
    const mirror = mirrorOf(3);
    mirror.snapshot(snapshotOf([[0, { host: 'a' }]], [[0, TIME, 1]]));
    const batch = next(mirror);
    expect(batch).toMatchObject({ generation: 2, complete: true, hosts: [[0, { host: 'a' }]] });
    expect(batch.indices).toHaveLength(1);
  });
});
