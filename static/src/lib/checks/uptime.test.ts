import { expect, it } from 'vitest';
import { sampleTimes } from './sample';
import { barPaths, csvPath, uptimePath } from './uptime';

/** The heights of the shapes of each part that has any. */
function heights(times: Parameters<typeof sampleTimes>[0]) {
  const parts = Object.entries(barPaths([sampleTimes(times)])).filter(([, path]) => path !== '');
  return Object.fromEntries(
    parts.map(([part, path]) => [
      part,
      [...path.matchAll(/v-([\d.]+)/g)].map(([, h]) => Number(h)),
    ]),
  );
}

it('each part of a bar has a shape of its own', () => {
  expect(heights({ up_ms: 9 })).toEqual({ up: [24] });
  expect(heights({ down_ms: 9 })).toEqual({ down: [32] });
  expect(heights({ unknown_ms: 9 })).toEqual({ unknown: [2] });
  expect(heights({ maintenance_ms: 9 })).toEqual({ maintenance: [2, 2, 2, 2, 2, 2] });
});

it('a second of outage shows in a bar of five days', () => {
  expect(heights({ up_ms: 432_000_000, down_ms: 1_000 })).toEqual({ up: [24], down: [8] });
});

it('unknown time is never drawn as up', () => {
  expect(heights({ up_ms: 1, unknown_ms: 3 })).toEqual({ up: [6] });
  expect(heights({ up_ms: 1, unknown_ms: 1_000_000 })).toEqual({ unknown: [2] });
  expect(heights({ down_ms: 1, unknown_ms: 3 })).toEqual({ unknown: [2], down: [14] });
  expect(heights({})).toEqual({ unknown: [2] });
});

it('a name stays one part of an address', () => {
  expect(uptimePath({ check: 'a/b' })).toBe('checks/a%2Fb/uptime');
  expect(csvPath('outages', '7d', { host: 'a&b' })).toBe('outages?period=7d&host=a%26b&format=csv');
  expect(csvPath('uptime', '24h')).toBe('uptime?period=24h&format=csv');
});
