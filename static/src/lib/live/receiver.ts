/**
 * The part of the page that talks to the server: it reads messages into the mirror and hands the
 * page one batch at a time. It lives in a worker, because reading a snapshot of a large fleet takes
 * longer than a page may stand still.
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

/** A page that cannot read what a server sends asks for a new snapshot only this often. */
const RESTART_MS = 60_000;

/** The server speaks another version of the protocol: waiting will not help, reloading the page may. */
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
  /** The alerts behind a snapshot are sent only once: without them the page cannot resume. */
  #lacksAlerts = false;
  #rows: readonly number[] = [];
  #detail: readonly string[] = [];
  #metrics: readonly string[] = [];
  /** The last `look` sent on this connection; it begins with none. */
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
        // Rows of an older snapshot may be other hosts by now; the page will look again.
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
      // Counted first: a message that fails below must not look like a lost one.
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

  /** Whether no message was lost before this one; otherwise the page connects again. */
  #isNext(message: Message): boolean {
    // Those with a session say where the numbers begin.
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

  /** The mirror no longer matches the server: asks for a snapshot, unless that was tried just now. */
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
        // Missed messages are sent again after `resumed`, which already has the states of now.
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

  /** Sends the server what is on the screen, if that changed. */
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
