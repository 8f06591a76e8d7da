import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Backoff } from '../backoff';
import { IDLE_TIMEOUT_MS, LiveSocket, type SocketState } from './socket';

/** Stands in for the browser's WebSocket; the test acts as the server. */
class FakeWebSocket {
  static created: FakeWebSocket[] = [];
  static get last(): FakeWebSocket {
    const last = FakeWebSocket.created.at(-1);
    if (last === undefined) throw new Error('no socket was created');
    return last;
  }

  onmessage: ((event: { data: unknown }) => void) | null = null;
  onclose: ((event: { code: number }) => void) | null = null;
  closed = false;

  constructor(readonly address: string) {
    FakeWebSocket.created.push(this);
  }

  close(): void {
    this.closed = true;
  }

  send(data: unknown): void {
    this.onmessage?.({ data });
  }

  disconnect(code = 1006): void {
    this.onclose?.({ code });
  }
}

function setUp() {
  const states: SocketState[] = [];
  const messages: string[] = [];
  const socket = new LiveSocket(
    () => 'ws://server/ws',
    { message: (text) => messages.push(text), state: (state) => states.push(state) },
    // Always the longest wait that the ceiling allows: 1, 2, 4, 8, 10 s.
    new Backoff(() => 0.999_999),
  );
  socket.start();
  return { socket, states, messages };
}

beforeEach(() => {
  vi.useFakeTimers({ now: 1_000_000 });
  vi.stubGlobal('WebSocket', FakeWebSocket);
  FakeWebSocket.created = [];
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

describe('a live socket', () => {
  it('is open when the first message arrives', () => {
    const { states, messages } = setUp();
    expect(states.map((state) => state.phase)).toEqual(['connecting']);
    FakeWebSocket.last.send('hello');
    expect(states.at(-1)?.phase).toBe('open');
    expect(messages).toEqual(['hello']);
  });

  it('reports when it tries again, and then does', () => {
    const { states } = setUp();
    FakeWebSocket.last.send('hello');
    FakeWebSocket.last.disconnect();
    expect(states.at(-1)).toEqual({ phase: 'waiting', retryAtMs: 1_001_000, why: 'lost' });
    vi.advanceTimersByTime(999);
    expect(FakeWebSocket.created).toHaveLength(1);
    vi.advanceTimersByTime(1);
    expect(FakeWebSocket.created).toHaveLength(2);
    expect(states.at(-1)?.phase).toBe('connecting');
  });

  it('reports that somebody has to sign in, and still tries again', () => {
    const { states } = setUp();
    FakeWebSocket.last.disconnect(4401);
    expect(states.at(-1)).toMatchObject({ phase: 'waiting', why: 'signed-out' });
    vi.advanceTimersByTime(1_000);
    expect(FakeWebSocket.created).toHaveLength(2);
  });

  it('waits longer each time the server cannot be reached', () => {
    const { states } = setUp();
    const waits: number[] = [];
    for (let i = 0; i < 6; i += 1) {
      FakeWebSocket.last.disconnect();
      const state = states.at(-1);
      if (state?.phase !== 'waiting') throw new Error('not waiting');
      expect(state.why).toBe('unreachable');
      waits.push(state.retryAtMs - Date.now());
      vi.advanceTimersByTime(state.retryAtMs - Date.now());
    }
    expect(waits).toEqual([1_000, 2_000, 4_000, 8_000, 10_000, 10_000]);
  });

  it('waits as after a first failure when the connection was healthy', () => {
    const { states } = setUp();
    for (let i = 0; i < 3; i += 1) {
      FakeWebSocket.last.disconnect();
      vi.advanceTimersByTime(10_000);
    }
    FakeWebSocket.last.send('hello');
    vi.advanceTimersByTime(10_000);
    FakeWebSocket.last.disconnect();
    expect(states.at(-1)).toMatchObject({ retryAtMs: Date.now() + 1_000 });
  });

  it('waits longer and longer for a server that disconnects at once', () => {
    const { states } = setUp();
    for (let i = 0; i < 3; i += 1) {
      FakeWebSocket.last.send('hello');
      FakeWebSocket.last.disconnect();
      vi.advanceTimersByTime(10_000);
    }
    FakeWebSocket.last.disconnect();
    expect(states.at(-1)).toMatchObject({ retryAtMs: Date.now() + 8_000 });
  });

  it('reconnects after 15 s of silence', () => {
    const { states } = setUp();
    const first = FakeWebSocket.last;
    first.send('hello');
    vi.advanceTimersByTime(IDLE_TIMEOUT_MS - 1);
    first.send('heartbeat');
    vi.advanceTimersByTime(IDLE_TIMEOUT_MS - 1);
    expect(states.at(-1)?.phase).toBe('open');
    vi.advanceTimersByTime(1);
    expect(states.at(-1)).toMatchObject({ phase: 'waiting', why: 'silent' });
    expect(first.closed).toBe(true);
  });

  it('ends a handshake that takes 15 s', () => {
    const { states } = setUp();
    vi.advanceTimersByTime(IDLE_TIMEOUT_MS);
    expect(states.at(-1)?.phase).toBe('waiting');
    expect(FakeWebSocket.last.closed).toBe(true);
  });

  it('connects at once when nudged while waiting, and only once', () => {
    const { socket, states } = setUp();
    FakeWebSocket.last.disconnect();
    socket.reconnectNow();
    socket.reconnectNow();
    expect(states.at(-1)?.phase).toBe('connecting');
    vi.advanceTimersByTime(2_000);
    expect(FakeWebSocket.created).toHaveLength(2);
  });

  it('keeps a healthy connection when nudged', () => {
    const { socket } = setUp();
    FakeWebSocket.last.send('hello');
    socket.reconnectNow();
    expect(FakeWebSocket.created).toHaveLength(1);
  });

  it('replaces a connection that went idle while the computer slept', () => {
    const { socket } = setUp();
    FakeWebSocket.last.send('hello');
    // The computer slept: timers stood still, but the clock did not.
    vi.setSystemTime(1_000_000 + 3_600_000);
    socket.reconnectNow();
    expect(FakeWebSocket.created).toHaveLength(2);
    expect(FakeWebSocket.created[0]?.closed).toBe(true);
  });

  it('ignores events of a dropped socket', () => {
    const { socket, states, messages } = setUp();
    const old = FakeWebSocket.last;
    vi.setSystemTime(1_000_000 + 3_600_000);
    socket.reconnectNow();
    FakeWebSocket.last.send('new');
    old.send('old');
    old.disconnect();
    expect(messages).toEqual(['new']);
    expect(states.at(-1)?.phase).toBe('open');
  });

  it('does not reconnect once it is stopped', () => {
    const { socket } = setUp();
    socket.stop();
    vi.advanceTimersByTime(60_000);
    expect(FakeWebSocket.created).toHaveLength(1);
  });
});
