import { expect, it } from 'vitest';
import {
  certificateOf,
  drawnLocations,
  found,
  isSlow,
  isWaiting,
  lastKnown,
  needsAttention,
  responseMs,
  worstFirst,
} from './checks';
import { sampleCheck } from './fixtures';

it('checks are ordered by how bad they are, then by name', () => {
  const checks = [
    sampleCheck([{}], { name: 'a-10' }),
    sampleCheck([{}], { name: 'a-2' }),
    sampleCheck([{ needs_renewal: true, certificate_days: 8 }], { name: 'certificate' }),
    sampleCheck([{}, {}, { vote: 'down' }], { name: 'one-fails' }),
    sampleCheck([{ text: '1 of 3 lost' }], { name: 'pings-lost' }),
    sampleCheck([], { name: 'unknown', verdict: 'unknown' }),
    sampleCheck([], { name: 'work', verdict: 'down', in_maintenance: true }),
    sampleCheck([], { name: 'zero', verdict: 'down' }),
  ];
  expect(worstFirst(checks).map(({ name }) => name)).toEqual(
    'zero work unknown one-fails pings-lost certificate a-2 a-10'.split(' '),
  );
});

it('problems come before all groups, and checks are sorted by display name', () => {
  const checks = [
    sampleCheck([{}], { name: 'alone' }),
    sampleCheck([{}], { name: 'a', display_name: 'Zoo', group: 'Web' }),
    sampleCheck([{}], { name: 'b', group: 'Web' }),
    sampleCheck([{}], { name: 'router', group: 'Home' }),
    sampleCheck([], { name: 'dead', group: 'Web', verdict: 'down' }),
  ];
  expect(worstFirst(checks).map(({ name }) => name)).toEqual(['dead', 'router', 'b', 'a', 'alone']);
  expect(found(checks, 'web zoo').map(({ name }) => name)).toEqual(['a']);
});

it('a new job waits and needs no attention, until it is late or has run', () => {
  const stateOf = (verdict: 'unknown' | 'down', more: object) => {
    const check = sampleCheck([], {
      verdict,
      job: { schedule: 'daily', is_paused: false, ...more },
    });
    return [isWaiting(check), needsAttention(check)];
  };
  expect(stateOf('unknown', { next_ms: 2 })).toEqual([true, false]);
  expect(stateOf('unknown', { next_ms: 2, pinged_ms: 1 })).toEqual([false, true]);
  expect(stateOf('down', {})).toEqual([false, true]);
});

it('a stale success becomes unknown, and a stale failure stays', () => {
  const locations = [{ since_ms: 1 }, { vote: 'down', since_ms: 2 } as const];
  const old = lastKnown(sampleCheck(locations, { since_ms: 1 }));
  expect([old.verdict, old.since_ms]).toEqual(['unknown', undefined]);
  expect(old.places).toEqual([
    { host: 'p1', vote: 'unknown' },
    { host: 'p2', vote: 'down', since_ms: 2 },
  ]);
  const down = lastKnown(sampleCheck(locations, { verdict: 'down', since_ms: 2 }));
  expect([down.verdict, down.since_ms]).toEqual(['down', 2]);
});

it('the response time is the median of the locations that pass', () => {
  const timedOut = { vote: 'down', duration_ms: 10_000 } as const;
  const of = (...times: number[]) =>
    responseMs(sampleCheck([timedOut, ...times.map((duration_ms) => ({ duration_ms }))]));
  expect([of(), of(0), of(100, 20), of(100, 9, 20)]).toEqual([undefined, 0, 60, 20]);
});

it('a certificate needs renewal if it does at any location', () => {
  const of = (...all: [days: number, isDue: boolean][]) =>
    certificateOf(
      sampleCheck(all.map(([days, isDue]) => ({ certificate_days: days, needs_renewal: isDue })))
        .places,
    );
  expect(of()).toBeUndefined();
  expect(of([0.5, false], [9, false])).toEqual({ days: 0.5, needsRenewal: false });
  expect(of([89, false], [30, true])).toEqual({ days: 30, needsRenewal: true });
  expect(of([-2, true])).toEqual({ days: -2, needsRenewal: true });
});

it.each([
  ['', 1],
  ['SHOP  p2', 1],
  ['example.com', 1],
  ['refused', 1],
  ['shop mail', 0],
  ['undefined', 0],
])('the search “%s” finds %i', (text, count) => {
  const check = sampleCheck([{ target: 'https://example.com' }, { vote: 'down', text: 'refused' }]);
  expect(found([check], text)).toHaveLength(count);
});

it('a chart of some locations has the chosen one', () => {
  expect(drawnLocations(['a', 'b', 'c'], 'a', 2)).toEqual(['a', 'b']);
  expect(drawnLocations(['a', 'b', 'c'], 'c', 2)).toEqual(['a', 'c']);
});

it('a check is slow when half of its passing locations have that cause code', () => {
  const slow = { cause_code: 'slow', text: 'it takes its time' } as const;
  expect(isSlow(sampleCheck([slow, {}, { vote: 'down' }]).places)).toBe(true);
  expect(isSlow(sampleCheck([slow, {}, {}]).places)).toBe(false);
  expect(isSlow(sampleCheck([{ text: 'slower than 500ms' }]).places)).toBe(false);
});
