import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { PROTOCOL } from '../generated/constants';
import { snapshotOf } from './fixtures';
import { parseMessage, ProtocolError, Receiver } from './receiver';
import type { FromWorker } from './worker-messages';

interface Server {
  readonly address: string;
  readonly received: unknown[];
  onmessage?: (event: { data: unknown }) => void;
  onclose?: (event: { code: number }) => void;
}

let servers: Server[];
let sent: FromWorker[];
let receiver: Receiver;

const conditions = {
  link: { state: 'up', since_ms: 0 },
  history: { state: 'on' },
  pipeline: { state: 'flowing', since_ms: 0 },
};
const snapshot = {
  type: 'snapshot',
  protocol: 2,
  session: 'abc',
  number: 5,
  push_interval_ms: 80,
  server_time_ms: 6_000,
  ...conditions,
  hosts: [[0, { host: 'a' }]],
  rows: [[0, 1, 5_900]],
};
const alerts = {
  type: 'alerts',
  server_time_ms: 6_000,
  status: { state: 'on' },
  count: 0,
  total: 0,
  alerting: { state: 'on', targets: [] },
  active: [],
};
const row = (number: number) => ({
  type: 'changes',
  number,
  server_time_ms: 7_000,
  rows: [[0, 0]],
});

const server = () => {
  const last = servers.at(-1);
  if (last === undefined) throw new Error('no connection');
  return last;
};
const send = (message: unknown) => server().onmessage?.({ data: JSON.stringify(message) });
const kinds = () => sent.map((message) => message.kind);
const lastBatch = () => {
  const batches = sent.flatMap((message) => (message.kind === 'batch' ? [message.batch] : []));
  const last = batches.at(-1);
  if (last === undefined) throw new Error('no batch came');
  return last;
};
const look = (rows: number[], detail: string[] = [], generation = 1) => {
  receiver.receive({ kind: 'look', generation, rows, detail });
};

beforeEach(() => {
  vi.useFakeTimers({ now: 5_000 });
  servers = [];
  vi.stubGlobal(
    'WebSocket',
    class implements Server {
      readonly received: unknown[] = [];
      constructor(readonly address: string) {
        servers.push(this);
      }
      send(text: string) {
        this.received.push(JSON.parse(text));
      }
      close() {
        // Nothing to close.
      }
    },
  );
  sent = [];
  receiver = new Receiver((message) => sent.push(message));
  receiver.receive({ kind: 'start', address: 'ws://server/ws' });
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

it('the next batch waits until the main thread has applied the one before', () => {
  send(snapshot);
  expect(kinds()).toEqual(['state', 'state', 'batch']);
  send(row(6));
  send(row(7));
  expect(kinds()).toHaveLength(3);
  receiver.receive({ kind: 'applied' });
  expect(lastBatch()).toMatchObject({ clockOffsetMs: 2_000, arrived: 2 });
  receiver.receive({ kind: 'applied' });
  expect(kinds()).toHaveLength(4);
});

it('a broken connection resumes behind the last message', () => {
  send(snapshot);
  send(alerts);
  send(row(6));
  server().onclose?.({ code: 1006 });
  vi.advanceTimersByTime(1_000);
  expect(servers.map(({ address }) => address)).toEqual([
    'ws://server/ws',
    'ws://server/ws?resume=abc.6',
  ]);
  send({
    type: 'resumed',
    protocol: 2,
    session: 'abc',
    number: 6,
    server_time_ms: 1,
    ...conditions,
  });
  send(row(7));
  receiver.receive({ kind: 'applied' });
  expect(lastBatch()).toMatchObject({ generation: 1, arrived: 2 });
  expect(kinds()).not.toContain('problem');
});

it('a connection that lost the alerts behind a snapshot does not resume', () => {
  send(snapshot);
  send(alerts);
  send({ ...snapshot, session: 'other' });
  server().onclose?.({ code: 1006 });
  vi.advanceTimersByTime(1_000);
  expect(server().address).toBe('ws://server/ws');
  expect(servers).toHaveLength(2);
});

it('missed messages do not restore old states', () => {
  send(snapshot);
  server().onclose?.({ code: 1006 });
  vi.advanceTimersByTime(1_000);
  send({
    type: 'resumed',
    protocol: 2,
    session: 'abc',
    number: 5,
    server_time_ms: 60_000,
    ...conditions,
  });
  receiver.receive({ kind: 'applied' });
  const down = { state: 'down', since_ms: 6_500 };
  send({ type: 'link', number: 6, server_time_ms: 6_500, link: down });
  send(row(7));
  receiver.receive({ kind: 'applied' });
  expect(lastBatch()).toMatchObject({ arrived: 1, newestServerMs: 60_000 });
  expect(lastBatch().clockOffsetMs).toBe(60_000 - Date.now());
  expect(lastBatch()).not.toHaveProperty('link');
  send({ type: 'link', number: 8, server_time_ms: 60_100, link: down });
  receiver.receive({ kind: 'applied' });
  expect(lastBatch()).toMatchObject({ newestServerMs: 60_100, link: down });
});

it('a lost message ends the connection', () => {
  send(snapshot);
  send(alerts);
  send(row(8));
  expect(sent).toContainEqual(
    expect.objectContaining({ state: expect.objectContaining({ why: 'lost' }) as unknown }),
  );
  vi.advanceTimersByTime(1_000);
  expect(server().address).toBe('ws://server/ws?resume=abc.5');
});

it.each(['changes', 'alerts'])('unreadable %s lead to a new snapshot', (type) => {
  send(snapshot);
  send({ type, number: 6, server_time_ms: 7_000, rows: 3, changed: 3 });
  vi.advanceTimersByTime(1_000);
  expect(servers.map(({ address }) => address)).toEqual(['ws://server/ws', 'ws://server/ws']);
});

it('types and states that only a newer server knows do no harm', () => {
  const link = { state: 'resting', since_ms: 1 };
  send(snapshot);
  send({ type: 'weather', number: 6 });
  send({ type: 'link', number: 7, server_time_ms: 7_000, link });
  send(row(8));
  expect(servers).toHaveLength(1);
  receiver.receive({ kind: 'applied' });
  expect(lastBatch()).toMatchObject({ arrived: 1, newestServerMs: 7_000, link });
  expect(kinds()).not.toContain('problem');
});

it('changes that stay unreadable lead to one new snapshot a minute', () => {
  const unreadable = (number: number) => ({ ...row(number), rows: {} });
  send(snapshot);
  send(unreadable(6));
  vi.advanceTimersByTime(1_000);
  expect(servers.map(({ address }) => address)).toEqual(['ws://server/ws', 'ws://server/ws']);
  send(snapshot);
  send(unreadable(6));
  send(row(7));
  vi.advanceTimersByTime(10_000);
  expect(servers).toHaveLength(2);
  receiver.receive({ kind: 'applied' });
  expect(lastBatch()).toMatchObject({ generation: 2, arrived: 1 });
});

it('an unreadable snapshot counts as another protocol', () => {
  send({ ...snapshot, rows: {} });
  expect(sent.at(-1)).toMatchObject({ kind: 'state', state: { why: 'incompatible' } });
});

it('the server learns what is on the screen once, and again after a reconnect', () => {
  send(snapshot);
  look([0], ['a']);
  look([0], ['a']);
  expect(server().received).toEqual([{ type: 'look', rows: [0], detail: ['a'] }]);
  server().onclose?.({ code: 1006 });
  look([0, 1]);
  vi.advanceTimersByTime(1_000);
  expect(server().received).toEqual([]);
  send({
    type: 'resumed',
    protocol: 2,
    session: 'abc',
    number: 5,
    server_time_ms: 1,
    ...conditions,
  });
  expect(server().received).toEqual([{ type: 'look', rows: [0, 1], detail: [] }]);
});

it('rows of an older snapshot are not asked for', () => {
  send(snapshot);
  look([0], ['a']);
  send({ ...snapshot, session: 'other' });
  expect(server().received.at(-1)).toEqual({ type: 'look', rows: [], detail: ['a'] });
  look([0], ['a'], 1);
  expect(server().received).toHaveLength(2);
  look([0], ['a'], 2);
  expect(server().received.at(-1)).toEqual({ type: 'look', rows: [0], detail: ['a'] });
});

it('no more rows and details are asked for than the server allows', () => {
  send(snapshot);
  look(
    Array.from({ length: 300 }, (_, i) => i),
    Array.from({ length: 9 }, (_, i) => `h${i}`),
  );
  const [asked] = server().received as { rows: number[]; detail: string[] }[];
  expect([asked?.rows.length, asked?.detail.length]).toEqual([256, 8]);
});

it('text that is no message is reported, and the connection stays', () => {
  server().onmessage?.({ data: 'nonsense' });
  send(snapshot);
  expect(kinds()).toEqual(['state', 'state', 'problem', 'batch']);
  expect(servers).toHaveLength(1);
});

it('another protocol ends the connection and is reported', () => {
  send({ type: 'snapshot', protocol: 1, server_version: '0', server_time_ms: 1, hosts: [] });
  expect(sent).toContainEqual({
    kind: 'state',
    state: expect.objectContaining({ phase: 'waiting', why: 'incompatible' }) as unknown,
  });
});

const parse = (message: unknown) => parseMessage(JSON.stringify(message));

describe('a message', () => {
  it('is read as the server sent it, with what a newer server adds', () => {
    const message = {
      type: 'snapshot',
      ...snapshotOf([[0, { host: 'web-1' }]], []),
      colour: 'red',
    };
    expect(parse(message)).toEqual(message);
  });

  it('of a type that only a newer server knows is no error', () => {
    expect(parse({ type: 'weather' })).toEqual({ type: 'weather' });
  });

  it.each(['snapshot', 'resumed'])('of type %s is refused in another protocol', (type) => {
    expect(() => parse({ type, protocol: PROTOCOL + 1 })).toThrow(ProtocolError);
    expect(() => parse({ type, protocol: PROTOCOL - 1 })).toThrow(ProtocolError);
    expect(() => parse({ type, protocol: PROTOCOL })).not.toThrow();
  });

  it('keeps a label that is named like a built-in property', () => {
    const text = '{"type":"changes","hosts":[[0,{"host":"a","labels":{"__proto__":"web"}}]]}';
    const message = parseMessage(text);
    const labels = message.type === 'changes' ? message.hosts?.[0]?.[1].labels : undefined;
    expect(Object.entries(labels ?? {})).toEqual([['__proto__', 'web']]);
  });
});
