/**
 * Receives the server's WebSocket messages, applies them to the mirror (a copy of the server's
 * state), and hands the main thread one batch at a time. It runs in a worker, because parsing the
 * snapshot of a large fleet would freeze the dashboard.
 */

import { parseJson, restoreMarks } from '../bidi';
import type { Message, DashboardMessage } from '../generated';
import {
  MAX_LOOK_DETAILS,
  MAX_LOOK_METRICS,
  MAX_LOOK_ROWS,
  PROTOCOL,
} from '../generated/constants';
import { Mirror } from './mirror';
import { LiveSocket } from './socket';
import type { FromWorker, ToWorker } from './worker-messages';

/** After an unreadable message, a new snapshot is requested at most this often. */
const RESTART_MS = 60_000;

/** The server speaks another version of the protocol. Retrying will not help, but a reload may. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}

/**
 * Parses one text frame, as `resources-web/src/protocol.rs` describes it. Throws `ProtocolError` if
 * the server speaks another version of the protocol.
 *
 * The message types are generated from the server's, so only the version is checked. Message types
 * and fields that a newer server adds are accepted and ignored.
 */
export function parseMessage(text: string): Message {
  const message = parseJson(text) as Message;
  if ('protocol' in message && message.protocol !== PROTOCOL) {
    throw new ProtocolError(
      `the server speaks protocol ${message.protocol}, this dashboard speaks ${PROTOCOL}`,
    );
  }
  return message;
}

/** Where to resume after a disconnect: the last message received in a session of the server. */
interface ResumePoint {
  readonly session: string;
  number: number;
}

export class Receiver {
  readonly #send: (message: FromWorker, moved: ArrayBuffer[]) => void;
  readonly #mirror = new Mirror();
  #socket: LiveSocket | undefined;
  #resumePoint: ResumePoint | undefined;
  /**
   * True between a snapshot and the list of alerts that follows it. The server does not replay that
   * list, so a connection that breaks in between needs a new snapshot instead of resuming.
   */
  #lacksAlerts = false;
  #rows: readonly number[] = [];
  #detail: readonly string[] = [];
  #metrics: readonly string[] = [];
  /** The last subscription sent on this connection, as JSON; empty at first. */
  #sentSubscription = '';
  #isAwaitingApply = false;
  #restartedAtMs = -Infinity;

  constructor(send: (message: FromWorker, moved: ArrayBuffer[]) => void) {
    this.#send = send;
  }

  receive(message: ToWorker): void {
    switch (message.kind) {
      case 'start':
        this.#start(message.address);
        break;
      case 'applied':
        this.#isAwaitingApply = false;
        this.#handOver();
        break;
      case 'look':
        // `look` is the subscription to what is on the screen. Ignore its rows if their indices are
        // from an older snapshot, as they may mean other hosts now. The main thread will subscribe
        // again.
        this.#rows = message.generation === this.#mirror.generation ? message.rows : [];
        this.#detail = message.detail;
        this.#metrics = message.metrics ?? [];
        this.#mirror.keepOnly(this.#rows);
        this.#sendSubscription();
        break;
      case 'reconnect':
        this.#socket?.reconnectNow();
        break;
    }
  }

  #start(address: string): void {
    this.#socket?.stop();
    this.#resumePoint = undefined;
    const socket = new LiveSocket(() => this.#addressToResume(address), {
      message: (text) => {
        this.#read(text);
      },
      state: (state) => {
        this.#send({ kind: 'state', state }, []);
      },
    });
    this.#socket = socket;
    socket.start();
  }

  #addressToResume(address: string): string {
    if (this.#resumePoint === undefined || this.#lacksAlerts) return address;
    const { session, number } = this.#resumePoint;
    return `${address}?resume=${encodeURIComponent(session)}.${number}`;
  }

  #read(text: string): void {
    let message: Message | undefined;
    try {
      message = parseMessage(text);
      // Count the message before applying it, so that an error below does not make the next message
      // look out of sequence.
      if (!this.#isNext(message)) return;
      this.#apply(message, Date.now());
      this.#handOver();
    } catch (error) {
      this.#report(error instanceof Error ? error.message : String(error));
      if (error instanceof ProtocolError || message?.type === 'snapshot') {
        this.#socket?.fail('incompatible');
      } else if (message !== undefined) {
        this.#restart();
      }
    }
  }

  /** Checks a message's sequence number. If a message was lost, it reconnects and returns false. */
  #isNext(message: Message): boolean {
    // A message with a session starts the numbering, and some messages have no number.
    if ('session' in message || !('number' in message)) return true;
    if (this.#resumePoint === undefined) return false;
    const before = this.#resumePoint.number;
    if (message.number === before + 1) {
      this.#resumePoint.number = message.number;
      return true;
    }
    this.#report(`message ${message.number} came after ${before}`);
    this.#socket?.fail('lost');
    return false;
  }

  /**
   * Requests a new snapshot because the mirror is out of sync, unless one was requested recently.
   */
  #restart(): void {
    const nowMs = Date.now();
    if (nowMs - this.#restartedAtMs < RESTART_MS) return;
    this.#restartedAtMs = nowMs;
    this.#resumePoint = undefined;
    this.#socket?.fail('lost');
  }

  #apply(message: Message, nowMs: number): void {
    let isCurrent = true;
    if ('session' in message) {
      this.#resumePoint = { session: message.session, number: message.number };
      this.#mirror.beginConnection(message.server_time_ms, nowMs);
    } else {
      isCurrent = this.#mirror.recordTime(message.server_time_ms, nowMs);
    }
    switch (message.type) {
      case 'snapshot':
        this.#mirror.snapshot(message);
        this.#lacksAlerts = true;
        // The server may have given the indices to other hosts.
        this.#rows = [];
        this.#mirror.keepOnly(this.#rows);
        this.#resubscribe();
        break;
      case 'resumed':
        this.#mirror.setHubStates(message);
        this.#resubscribe();
        break;
      case 'changes':
        this.#mirror.changes(message);
        break;
      case 'link':
      case 'history':
      case 'pipeline':
        // After a reconnect, the server sends `resumed` with the current states, and then the
        // messages that the dashboard missed. Ignore the states in those older messages.
        if (isCurrent) this.#mirror.setHubStates(message);
        break;
      case 'checks':
        this.#mirror.setHubStates({ checks: message });
        break;
      case 'alerts':
        this.#mirror.alerts.receive(message);
        this.#lacksAlerts = false;
        break;
      case 'points':
        this.#mirror.points(message.hosts);
        break;
      case 'detail':
        this.#mirror.detail(message);
        break;
      case 'metrics':
        this.#mirror.metrics(message);
        break;
      case 'heartbeat':
        break;
    }
  }

  #resubscribe(): void {
    this.#sentSubscription = '';
    this.#sendSubscription();
  }

  /** Tells the server what is on the screen, if that has changed. */
  #sendSubscription(): void {
    const look: DashboardMessage = {
      type: 'look',
      rows: this.#rows.slice(0, MAX_LOOK_ROWS),
      detail: this.#detail.slice(0, MAX_LOOK_DETAILS),
      ...(this.#metrics.length > 0 && { metrics: this.#metrics.slice(0, MAX_LOOK_METRICS) }),
    };
    const text = restoreMarks(JSON.stringify(look));
    const isEmpty = look.rows.length + look.detail.length + this.#metrics.length === 0;
    if (text === this.#sentSubscription || (isEmpty && this.#sentSubscription === '')) return;
    if (this.#socket?.send(text) === true) this.#sentSubscription = text;
  }

  #report(message: string): void {
    this.#send({ kind: 'problem', message }, []);
  }

  #handOver(): void {
    if (this.#isAwaitingApply) return;
    const batch = this.#mirror.next();
    if (batch === null) return;
    this.#isAwaitingApply = true;
    const moved = [batch.gone, batch.indices, batch.fields, batch.points];
    this.#send(
      { kind: 'batch', batch },
      moved.map((block) => block.buffer),
    );
  }
}
