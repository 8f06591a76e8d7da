import { expect, it } from 'vitest';
import { FLOWING, UP } from './fixtures';
import { LatenessWindow } from './lateness';

const DOWN = { state: 'down', since_ms: 0, reason: 'connection refused' } as const;
const BLOCKED = { state: 'blocked', since_ms: 0, reason: 'low on memory' } as const;
const NO_ANALYZER = { state: 'no_analyzer', since_ms: 0 } as const;
const IDLE = { state: 'idle', since_ms: 50_000 } as const;

it('lateness counts from when the link came up', () => {
  const lateness = new LatenessWindow();
  const link = { ...UP, since_ms: 7_000 };
  expect(lateness.fromMs(false, undefined, undefined, 59_000)).toBe(Infinity);
  expect(lateness.fromMs(true, link, FLOWING, 60_000)).toBe(7_000);
});

it('no host counts as late while the dashboard, the broker or the analyzers are disconnected', () => {
  const lateness = new LatenessWindow();
  expect(lateness.fromMs(false, UP, FLOWING, 1)).toBe(Infinity);
  expect(new LatenessWindow().fromMs(true, DOWN, FLOWING, 1)).toBe(Infinity);
  expect(new LatenessWindow().fromMs(true, BLOCKED, FLOWING, 1)).toBe(Infinity);
  expect(new LatenessWindow().fromMs(true, UP, NO_ANALYZER, 1)).toBe(Infinity);
});

it('silence counts from when the broker or the analyzers are back', () => {
  const lateness = new LatenessWindow();
  lateness.fromMs(true, UP, FLOWING, 1_000);
  lateness.fromMs(true, UP, NO_ANALYZER, 20_000);
  expect(lateness.fromMs(true, UP, FLOWING, 40_000)).toBe(40_000);
  expect(lateness.fromMs(true, UP, FLOWING, 41_000)).toBe(40_000);
});

it('lateness counts while no tracker sends', () => {
  const lateness = new LatenessWindow();
  lateness.fromMs(true, UP, FLOWING, 1_000);
  expect(lateness.fromMs(true, UP, IDLE, 50_000)).toBe(0);
});

it('lateness is not detected for a moment after a reconnect', () => {
  const lateness = new LatenessWindow();
  lateness.fromMs(true, UP, FLOWING, 1_000);
  lateness.fromMs(false, UP, FLOWING, 20_000);
  expect(lateness.fromMs(true, UP, FLOWING, 30_000)).toBe(Infinity);
  expect(lateness.fromMs(true, UP, FLOWING, 32_000)).toBe(0);
});
