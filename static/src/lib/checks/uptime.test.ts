import { expect, it } from 'vitest';
import { sampleTimes } from './fixtures';
import { barPaths, csvPath, recorded, uptimePath, wholly } from './uptime';

/** Draws one bar, and returns the heights of the rectangles of each part that has any. */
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

it('a strip fills from the right', () => {
  const { free, up } = barPaths([wholly('up')], 30);
  expect([free.split('M').length - 1, up]).toEqual([29, 'M291.5 32v-24h7v24z']);
});

it('uptime begins with the first result, and keeps later gaps', () => {
  const period = (name: '24h' | '7d' | '30d', from_ms: number) => ({
    period: name,
    from_ms,
    step_ms: 100,
    total: sampleTimes({ up_ms: 130, unknown_ms: 1_000 - from_ms - 130 }),
    bars: [
      ...Array.from({ length: 8 - from_ms / 100 }, () => sampleTimes({ unknown_ms: 100 })),
      sampleTimes({ up_ms: 30, unknown_ms: 70 }),
      sampleTimes({ up_ms: 100 }),
    ].slice((from_ms - 1_000) / 100),
  });
  const periods = [period('24h', 900), period('7d', 500), period('30d', 0)];
  const uptime = { periods, outages: [], omitted_outages: 0, months: [], time_zone: 'UTC' };
  expect(recorded(uptime)).toEqual([]);
  const [day, week, ...longer] = recorded({ ...uptime, first_ms: 850 });
  expect([day, longer]).toEqual([periods[0], []]);
  expect(week).toMatchObject({ from_ms: 800, firstMs: 850, total: { unknown_ms: 20 } });
  expect(week?.bars.map(({ unknown_ms }) => unknown_ms)).toEqual([20, 0]);
});

it('a name stays one part of an address', () => {
  expect(uptimePath({ check: 'a/b' })).toBe('checks/a%2Fb/uptime');
  expect(csvPath('outages', { period: '7d' }, { host: 'a&b' })).toBe(
    'outages?period=7d&host=a%26b&format=csv',
  );
  expect(csvPath('uptime', { month: 'last' })).toBe('uptime?month=last&format=csv');
});
