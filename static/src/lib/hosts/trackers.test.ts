import { expect, it } from 'vitest';
import { Fleet } from '../fleet/fleet.svelte';
import type { Tracker } from '../generated';
import { batchOf } from '../live/fixtures';
import { TRACKERS } from '../messages/hosts';
import { trackerHosts } from './trackers';

const OLD: Tracker = { state: 'outdated', version: '0.2.0' };
const NEW: Tracker = { state: 'current', version: '0.3.0' };

const batch = (trackers: (Tracker | undefined)[], complete = true) =>
  batchOf(
    trackers.map((tracker, index) => ({ host: `h${index}`, info: tracker ? { tracker } : {} })),
    { complete },
  );

it.each<[(Tracker | undefined)[], string]>([
  [[OLD, NEW, { state: 'absent' }], '1 of 2 trackers is older than the hub (0.3.0).'],
  [[OLD], 'The tracker is older than the hub (0.3.0).'],
  [[NEW, NEW], 'All trackers are up to date with the hub (0.3.0).'],
  [[NEW, undefined], 'The tracker’s version is unknown on 1 host.'],
  [[{ state: 'absent' }], ''],
])('the trackers %j are summed up as "%s"', (trackers, summary) => {
  const fleet = new Fleet();
  fleet.apply(batch(trackers));
  expect(TRACKERS.summary(trackerHosts(fleet), '0.3.0')).toBe(summary);
});

it('lists follow a new version of a tracker, and ignore a repeated one', () => {
  const fleet = new Fleet();
  fleet.apply(batch([OLD]));
  fleet.apply(batch([{ ...OLD }], false));
  expect(fleet.membership).toBe(1);
  fleet.apply(batch([NEW], false));
  expect([fleet.membership, trackerHosts(fleet).current]).toEqual([2, ['h0']]);
});
