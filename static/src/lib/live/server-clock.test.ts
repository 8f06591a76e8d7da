import { expect, it } from 'vitest';
import { ServerClock } from './server-clock';

it('the fastest message gives the offset', () => {
  const clock = new ServerClock();
  clock.begin(10_000, 1_000);
  clock.record(11_000, 5_000);
  expect([clock.offsetMs, clock.newestMs]).toEqual([9_000, 11_000]);
  clock.record(14_500, 5_100);
  expect(clock.offsetMs).toBe(9_400);
});

it('an offset is forgotten after a minute', () => {
  const clock = new ServerClock();
  clock.begin(10_000, 0);
  for (let nowMs = 1_000; nowMs <= 59_000; nowMs += 1_000) clock.record(nowMs + 8_000, nowMs);
  expect(clock.offsetMs).toBe(10_000);
  for (let nowMs = 60_000; nowMs <= 61_000; nowMs += 1_000) clock.record(nowMs + 8_000, nowMs);
  expect(clock.offsetMs).toBe(8_000);
});

it('messages from before the connection, and those without a time, do not count', () => {
  const clock = new ServerClock();
  clock.begin(100_000, 0);
  expect(clock.record(70_000, 10)).toBe(false);
  expect(clock.record(undefined as never, 10)).toBe(false);
  expect([clock.offsetMs, clock.newestMs]).toEqual([100_000, 100_000]);
  expect(clock.record(100_200, 200)).toBe(true);
});

it('a new connection resets the offset, also to a server that is behind', () => {
  const clock = new ServerClock();
  clock.begin(100_000, 0);
  clock.begin(50_000, 1_000);
  expect([clock.offsetMs, clock.newestMs]).toEqual([49_000, 50_000]);
});
