/**
 * Keeps a copy of the server's active alerts in the web worker. The server sends ("lists") only the
 * newest `MAX_ACTIVE` alerts, and merely counts the others.
 *
 * After a change, the main thread gets the whole list, whose length is limited. A slow tab
 * therefore gets the newest state, never a backlog.
 */

import type {
  AlertEntry,
  Alerting,
  Alerts as SentAlerts,
  AlertsStatus,
  EndReason,
  HostStatus,
  Silence,
  StorageProblem,
} from '../generated';
import { MAX_ACTIVE } from '../generated/constants';

/** The state of alerting until the server has reported it. */
export const UNKNOWN_ALERTING: Alerting = { state: 'unknown', targets: [] };

/** The active alerts as the worker hands them to the main thread. */
export interface ActiveAlerts {
  readonly status: AlertsStatus;
  readonly alerting: Alerting;
  /** Problems with the server's disk and files; absent when there are none. */
  readonly storage?: readonly StorageProblem[] | undefined;
  /** The number of open alerts, which are neither acknowledged nor silenced. */
  readonly count: number;
  /** The number of active alerts. It can exceed the length of `active`. */
  readonly total: number;
  /** The listed alerts, newest first. */
  readonly active: readonly AlertEntry[];
  /** The number of active alerts of each host that has any; absent if unchanged. */
  readonly hosts?: ReadonlyMap<string, number>;
  /** The status of each host that has one; present whenever `hosts` is. */
  readonly statuses?: ReadonlyMap<string, HostStatus>;
  /** The hosts whose alerts are paused; absent if unchanged. */
  readonly paused?: ReadonlySet<string>;
  /** Why recent alerts ended, by alert id; absent if unchanged. */
  readonly reasons?: ReadonlyMap<string, EndReason>;
  /** The active silences of each host that has any; absent if unchanged. */
  readonly silences?: ReadonlyMap<string, readonly Silence[]>;
  /** The scheduled silences that have not begun; present whenever `silences` is. */
  readonly planned?: ReadonlyMap<string, readonly Silence[]>;
}

export class AlertMirror {
  readonly #alerts = new Map<string, AlertEntry>();
  readonly #hosts = new Map<string, number>();
  readonly #statuses = new Map<string, HostStatus>();
  /** Holds at most `MAX_ACTIVE` entries; the oldest is dropped. */
  readonly #reasons = new Map<string, EndReason>();
  readonly #silences = new Map<string, readonly Silence[]>();
  readonly #planned = new Map<string, readonly Silence[]>();
  /** The paused hosts to hand over next; `undefined` if the main thread already has them. */
  #paused: ReadonlySet<string> | undefined;
  #haveSilencesChanged = false;
  #haveHostsChanged = false;
  #haveReasonsChanged = false;
  #alerting = UNKNOWN_ALERTING;
  #status: AlertsStatus = { state: 'reading' };
  #storage: readonly StorageProblem[] | undefined;
  #count = 0;
  #total = 0;
  #hasChanged = false;

  /** Applies a message. A message with `active` is a snapshot, and replaces all earlier state. */
  receive(message: SentAlerts): void {
    const { status, alerting, count, total, active, changed, cleared, hosts } = message;
    this.#status = status;
    this.#alerting = alerting;
    this.#storage = message.storage;
    // A snapshot (a message with `active`) omits `paused` when no host is paused. So a snapshot
    // without that field empties the set, whereas other messages without it leave the set alone.
    if ((message.paused ?? active) !== undefined) this.#paused = new Set(message.paused);
    this.#updateReasons(message);
    this.#updateSilences(message);
    this.#count = count;
    this.#total = total;
    if (active !== undefined || hosts !== undefined) this.#haveHostsChanged = true;
    if (active !== undefined) {
      this.#alerts.clear();
      this.#hosts.clear();
      this.#statuses.clear();
    }
    for (const [host, alertCount] of hosts ?? []) {
      if (alertCount > 0) this.#hosts.set(host, alertCount);
      else this.#hosts.delete(host);
      this.#statuses.delete(host);
    }
    for (const [host, hostStatus] of message.statuses ?? []) this.#statuses.set(host, hostStatus);
    for (const id of cleared ?? []) this.#alerts.delete(id);
    for (const alert of [...(active ?? []), ...(changed ?? [])]) {
      if (alert.cleared_ms === undefined) this.#alerts.set(alert.id, alert);
      else this.#alerts.delete(alert.id);
    }
    // Keep only as many alerts as the server lists.
    for (const { id } of this.#newestFirst().slice(MAX_ACTIVE)) this.#alerts.delete(id);
    this.#hasChanged = true;
  }

  /**
   * Returns the state for the main thread, or `undefined` if nothing changed since the last call.
   */
  next(): ActiveAlerts | undefined {
    if (!this.#hasChanged) return undefined;
    this.#hasChanged = false;
    const hosts = this.#haveHostsChanged
      ? { hosts: this.#hosts, statuses: new Map(this.#statuses) }
      : {};
    const paused = this.#paused && { paused: this.#paused };
    this.#paused = undefined;
    const reasons = this.#haveReasonsChanged ? { reasons: new Map(this.#reasons) } : {};
    const silences = this.#haveSilencesChanged
      ? { silences: new Map(this.#silences), planned: new Map(this.#planned) }
      : {};
    this.#haveSilencesChanged = false;
    this.#haveHostsChanged = this.#haveReasonsChanged = false;
    return {
      status: this.#status,
      alerting: this.#alerting,
      ...(this.#storage && { storage: this.#storage }),
      count: this.#count,
      total: this.#total,
      active: this.#newestFirst(),
      ...hosts,
      ...paused,
      ...reasons,
      ...silences,
    };
  }

  #updateSilences({ active, silences = [], planned = [] }: SentAlerts): void {
    if (active !== undefined) {
      this.#silences.clear();
      this.#planned.clear();
    }
    for (const [host, current] of silences) {
      // Forget this host's scheduled silences. If it still has any, the message lists all of them
      // in `planned`, and they are added again below.
      this.#planned.delete(host);
      if (current.length > 0) this.#silences.set(host, current);
      else this.#silences.delete(host);
    }
    for (const [host, waiting] of planned) this.#planned.set(host, waiting);
    this.#haveSilencesChanged ||= active !== undefined || silences.length > 0;
  }

  #updateReasons({ reasons = [] }: SentAlerts): void {
    for (const [id, reason] of reasons) this.#reasons.set(id, reason);
    for (const id of this.#reasons.keys()) {
      if (this.#reasons.size <= MAX_ACTIVE) break;
      this.#reasons.delete(id);
    }
    this.#haveReasonsChanged ||= reasons.length > 0;
  }

  #newestFirst(): AlertEntry[] {
    return [...this.#alerts.values()].sort(
      (a, b) => b.since_ms - a.since_ms || (a.id < b.id ? 1 : -1),
    );
  }
}
