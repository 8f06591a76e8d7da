import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Clock } from '../clock.svelte';
import { Fleet } from '../fleet/fleet.svelte';
import { Connection, Rate, type Port } from './connection.svelte';
import { batchOf, FLOWING, UP } from './fixtures';
import type { ServerSettings } from './mirror';
import type { ToWorker } from './worker-messages';

let received: ToWorker[];
let port: Port;
let fleet: Fleet;
let connection: Connection;

const looks = () => received.filter((message) => message.kind === 'look');
const send = (data: Parameters<NonNullable<Port['onmessage']>>[0]['data']) => {
  port.onmessage?.({ data } as MessageEvent<typeof data>);
};

beforeEach(() => {
  vi.useFakeTimers({ now: 10_000 });
  vi.stubGlobal('document', { hidden: true, removeEventListener: vi.fn() });
  received = [];
  port = { postMessage: (message) => received.push(message), onmessage: null };
  vi.stubGlobal('requestAnimationFrame', (run: () => void) => setTimeout(run, 16));
  fleet = new Fleet();
  connection = new Connection(fleet, new Clock());
  connection.start(port, 'ws://server/ws');
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

it('a batch is applied, and the next one asked for', () => {
  send({ kind: 'state', state: { phase: 'open' } });
  send({
    kind: 'batch',
    batch: batchOf({ 0: { host: 'a', receivedMs: 10_000 } }, { link: UP, pipeline: FLOWING }),
  });
  expect(received.map(({ kind }) => kind)).toEqual(['start', 'applied']);
  expect([connection.link, connection.pipeline, connection.isOpen]).toEqual([UP, FLOWING, true]);
  expect([fleet.total, fleet.version, fleet.canDetectLateness]).toEqual([1, 2, true]);
});

it('the newest command that adds a host counts, also when there is none any more', () => {
  const commandAfter = (settings: ServerSettings) => {
    send({ kind: 'batch', batch: batchOf({}, settings) });
    return connection.addHostCommand;
  };
  expect(commandAfter({ addHostCommand: 'add' })).toBe('add');
  expect(commandAfter({})).toBe('add');
  expect(commandAfter({ addHostCommand: '' })).toBe('');
});

it('a hidden tab still counts hosts, and notices a lost connection', () => {
  send({ kind: 'state', state: { phase: 'open' } });
  const host = { host: 'a', receivedMs: 10_000 };
  send({ kind: 'batch', batch: batchOf({ 0: host }, { link: UP, pipeline: FLOWING }) });
  expect([fleet.counts.ok, fleet.canDetectLateness]).toEqual([1, true]);
  vi.advanceTimersByTime(500);
  send({ kind: 'state', state: { phase: 'connecting' } });
  expect([fleet.counts.unknown, fleet.canDetectLateness]).toEqual([1, false]);
});

it('a hidden tab settles no more often than a visible one', () => {
  send({ kind: 'state', state: { phase: 'open' } });
  send({ kind: 'batch', batch: batchOf({ 0: { host: 'a' } }, { link: UP, pipeline: FLOWING }) });
  vi.advanceTimersByTime(500);
  const settle = vi.spyOn(fleet, 'settle');
  const items = { failed: 1, warning: 0, unknown: 0, unknown_lists: 0 };
  for (let i = 0; i < 100; i += 1) {
    vi.advanceTimersByTime(40);
    send({ kind: 'batch', batch: batchOf({ 0: { host: 'a', info: { items } } }) });
  }
  expect(settle.mock.calls.length).toBeLessThanOrEqual(4);
  expect(fleet.counts.warning).toBe(1);
  settle.mockClear();
  send({ kind: 'batch', batch: batchOf({}, { link: { state: 'closed', since_ms: 1 } }) });
  send({ kind: 'state', state: { phase: 'connecting' } });
  expect(settle).toHaveBeenCalledTimes(2);
});

it('the server counts as unreachable from the first failure to the next success', () => {
  const states = [
    { phase: 'connecting' },
    { phase: 'waiting', retryAtMs: 0, why: 'unreachable' },
    { phase: 'connecting' },
    { phase: 'open' },
    { phase: 'connecting' },
    { phase: 'waiting', retryAtMs: 0, why: 'signed-out' },
  ] as const;
  const seen = states.map((state) => {
    send({ kind: 'state', state });
    return connection.hasNoServer;
  });
  expect(seen).toEqual([false, true, true, false, false, false]);
});

it('no host counts as late while the dashboard is not connected', () => {
  connection.settle();
  expect(fleet.canDetectLateness).toBe(false);
});

it('no host is late while the dashboard itself receives nothing', () => {
  const clock = new Clock();
  const tickAt = (nowMs: number) => {
    vi.setSystemTime(nowMs);
    clock.tick();
    connection.settle();
  };
  connection = new Connection(fleet, clock);
  connection.start(port, 'ws://server/ws');
  send({ kind: 'state', state: { phase: 'open' } });
  const host = { 0: { host: 'a', receivedMs: 10_000 } };
  send({ kind: 'batch', batch: batchOf(host, { link: UP, pipeline: FLOWING }) });
  tickAt(15_500);
  expect([fleet.late, fleet.canDetectLateness, connection.isQuiet]).toEqual([0, true, false]);
  tickAt(17_000);
  expect([fleet.late, fleet.canDetectLateness, connection.isQuiet]).toEqual([0, false, true]);
  send({ kind: 'batch', batch: batchOf({}, { newestServerMs: 17_000 }) });
  tickAt(17_250);
  expect(connection.isQuiet).toBe(false);
  tickAt(19_000);
  expect([fleet.late, fleet.canDetectLateness]).toEqual([1, true]);
});

it('the first subscription is sent at once, and of many quick ones only the last', () => {
  connection.subscribe({ rows: [1], detail: [] });
  vi.advanceTimersByTime(0);
  expect(looks()).toEqual([{ kind: 'look', generation: 0, rows: [1], detail: [] }]);
  for (const row of [2, 3, 4]) connection.subscribe({ rows: [row], detail: ['a'] });
  vi.advanceTimersByTime(99);
  expect(looks()).toHaveLength(1);
  vi.advanceTimersByTime(1);
  expect(looks().at(-1)).toMatchObject({ rows: [4], detail: ['a'] });
  expect([fleet.series(4)?.length, fleet.series(1)]).toEqual([0, undefined]);
});

it('a subscription has each requested metric once, and no text that is too long for a name', () => {
  connection.subscribeToMetrics(['uptime', 'a:'.repeat(10_000), 'uptime']);
  vi.advanceTimersByTime(1_000);
  expect(looks().at(-1)).toMatchObject({ metrics: ['uptime'] });
});

/** A rate with 100 events a second, for ten seconds. */
function steady(): Rate {
  const rate = new Rate();
  for (let second = 0; second <= 10; second += 1) rate.add(100, second * 1_000);
  return rate;
}

it('a rate is the average of the last five seconds', () => {
  const rate = steady();
  expect(rate.perSecond).toBe(100);
  rate.add(0, 11_000);
  expect(rate.perSecond).toBe(80);
  rate.add(0, 16_000);
  expect(rate.perSecond).toBe(0);
});

it('a rate is not too high in the first second', () => {
  const rate = new Rate();
  rate.add(0, 0);
  rate.add(10, 10);
  expect(rate.perSecond).toBe(10);
});

it('events that piled up count for the time in which they happened', () => {
  const rate = steady();
  rate.add(2_000, 70_000);
  rate.add(4_000, 70_000);
  expect(rate.perSecond).toBe(100);
});

it('a rate starts again when the clock is set back', () => {
  const rate = steady();
  rate.add(100, 2_000);
  rate.add(30, 3_000);
  expect(rate.perSecond).toBe(30);
});
