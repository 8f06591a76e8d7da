/**
 * Keeps a WebSocket connected: a broken connection is replaced after a growing wait.
 *
 * It runs in the worker, where timers are not slowed down when the tab is in the background.
 */

import { Backoff } from '../backoff';

/**
 * A connection with no message for this long is broken. The server sends one at least every 5 s.
 */
export const IDLE_TIMEOUT_MS = 15_000;

/** The code with which the server closes a connection when somebody has to sign in. */
const SIGN_IN_CODE = 4401;

/** A connection that lasted this long resets the backoff. */
const HEALTHY_MS = 10_000;

export type SocketState =
  | { readonly phase: 'connecting' }
  /**
   * The connection is open once the first message has arrived; a handshake alone does not count.
   */
  | { readonly phase: 'open' }
  | { readonly phase: 'waiting'; readonly retryAtMs: number; readonly why: Failure };

/**
 * Why the last connection ended. `silent` means that no message arrived for `IDLE_TIMEOUT_MS`.
 * `unreachable` includes a refused connection, because browsers do not tell the two apart.
 */
export type Failure = 'lost' | 'unreachable' | 'silent' | 'incompatible' | 'signed-out';

export interface SocketListener {
  message(text: string): void;
  state(state: SocketState): void;
}

export class LiveSocket {
  readonly #address: () => string;
  readonly #listener: SocketListener;
  readonly #backoff: Backoff;
  #socket: WebSocket | null = null;
  #phase: SocketState['phase'] = 'waiting';
  #openedAtMs = 0;
  #receivedAtMs = 0;
  #retryTimer: ReturnType<typeof setTimeout> | undefined;
  #idleTimer: ReturnType<typeof setTimeout> | undefined;

  /** `address` is called for each attempt. */
  constructor(address: () => string, listener: SocketListener, backoff = new Backoff()) {
    this.#address = address;
    this.#listener = listener;
    this.#backoff = backoff;
  }

  start(): void {
    this.#connect();
  }

  /**
   * Connects now instead of after the backoff, because the network is back, the tab came to the
   * front, or the user asked. It also replaces a connection that went idle while the computer
   * slept.
   */
  reconnectNow(): void {
    if (this.#phase === 'waiting') {
      this.#connect();
    } else if (Date.now() - this.#receivedAtMs >= IDLE_TIMEOUT_MS) {
      this.#drop();
      this.#connect();
    }
  }

  /** Ends this connection, and waits before the next one. */
  fail(why: Failure): void {
    const healthy = this.#phase === 'open' && Date.now() - this.#openedAtMs >= HEALTHY_MS;
    if (healthy) this.#backoff.reset();
    this.#drop();
    const waitMs = this.#backoff.nextMs();
    this.#retryTimer = setTimeout(() => {
      this.#connect();
    }, waitMs);
    this.#enter({ phase: 'waiting', retryAtMs: Date.now() + waitMs, why });
  }

  /** Sends the text if the connection is open, and returns whether it was. */
  send(text: string): boolean {
    if (this.#phase !== 'open' || this.#socket === null) return false;
    this.#socket.send(text);
    return true;
  }

  /** Closes the connection, and does not reconnect. */
  stop(): void {
    this.#drop();
    this.#phase = 'waiting';
  }

  #connect(): void {
    clearTimeout(this.#retryTimer);
    this.#enter({ phase: 'connecting' });
    this.#restartIdleTimer();
    const socket = new WebSocket(this.#address());
    this.#socket = socket;
    // A dropped socket may still have events, which must not affect the socket that replaced it.
    socket.onmessage = (event: MessageEvent<unknown>) => {
      if (socket === this.#socket) this.#receive(event.data);
    };
    socket.onclose = ({ code }: CloseEvent) => {
      if (socket !== this.#socket) return;
      if (code === SIGN_IN_CODE) this.fail('signed-out');
      else this.fail(this.#phase === 'open' ? 'lost' : 'unreachable');
    };
  }

  #receive(data: unknown): void {
    this.#restartIdleTimer();
    if (this.#phase !== 'open') {
      this.#openedAtMs = this.#receivedAtMs;
      this.#enter({ phase: 'open' });
    }
    if (typeof data === 'string') this.#listener.message(data);
  }

  #restartIdleTimer(): void {
    this.#receivedAtMs = Date.now();
    clearTimeout(this.#idleTimer);
    this.#idleTimer = setTimeout(() => {
      this.fail('silent');
    }, IDLE_TIMEOUT_MS);
  }

  #drop(): void {
    clearTimeout(this.#retryTimer);
    clearTimeout(this.#idleTimer);
    const socket = this.#socket;
    this.#socket = null;
    socket?.close();
  }

  #enter(state: SocketState): void {
    this.#phase = state.phase;
    this.#listener.state(state);
  }
}
