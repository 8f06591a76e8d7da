import { expect, it } from 'vitest';
import { FLOWING, UP } from './fixtures';
import { noticeOf, type ConnectionState } from './notices';

const healthy: ConnectionState = {
  online: true,
  broken: false,
  state: { phase: 'open' },
  isQuiet: false,
  wasOpen: true,
  link: UP,
  pipeline: FLOWING,
  hasHosts: true,
  nowMs: 0,
};
const waiting = { phase: 'waiting', retryAtMs: 2_000, why: 'lost' } as const;
const down = { state: 'down', since_ms: 0, reason: 'connection refused' } as const;
const noAnalyzer = { state: 'no_analyzer', since_ms: 0, waiting_measures: 2 } as const;

const summary = (more: Partial<ConnectionState>) => noticeOf({ ...healthy, ...more })?.summary;

it('there is no notice while everything works', () => {
  expect(noticeOf(healthy)).toBeNull();
});

it('the notice is about the problem nearest to the dashboard', () => {
  const all = { link: down, pipeline: noAnalyzer } as const;
  expect(summary({ ...all, state: waiting, online: false })).toBe('This browser is offline.');
  expect(summary({ ...all, state: waiting })).toBe('Connection to the server lost.');
  expect(summary(all)).toBe('The server lost its connection to the broker.');
  expect(summary({ pipeline: noAnalyzer })).toBe('No analyzer is running: 2 samples are waiting.');
  for (const state of ['stalled', 'idle', 'unknown'] as const) {
    expect(summary({ pipeline: { state, since_ms: 0 } })).toContain('No new data since');
  }
});

it('somebody who has to sign in sees no notice that the server is down', () => {
  expect(summary({ state: { ...waiting, why: 'signed-out' } })).toBeUndefined();
});

it('a connection that receives data counts more than what the browser says of its network', () => {
  expect(summary({ online: false })).toBeUndefined();
  expect(summary({ online: false, isQuiet: true })).toBe('This browser is offline.');
});

it('a quiet connection hides the problems behind it', () => {
  expect(summary({ isQuiet: true, pipeline: noAnalyzer })).toBe('The server sends no data.');
});

it('an empty fleet needs no notice that analyses are missing, but all others', () => {
  const empty = { hasHosts: false, pipeline: { state: 'unknown', since_ms: 0 } } as const;
  expect(summary(empty)).toBeUndefined();
  expect(summary({ ...empty, link: down })).toBe('The server lost its connection to the broker.');
  expect(summary({ ...empty, pipeline: noAnalyzer })).toContain('No analyzer is running');
});
