/**
 * The active alerts, kept in the worker. The page is handed all of them whenever something changed,
 * which is bounded: a page that was slow finds the newest state, never a queue.
 */

import type {
  AlertEntry,
  Alerting,
  Alerts as SentAlerts,
  AlertsStatus,
  EndReason,
  Silence,
  StorageProblem,
} from '../generated';
import { MAX_ACTIVE } from '../generated/constants';

/** Until the server says otherwise. */
export const UNKNOWN_ALERTING: Alerting = { state: 'unknown', targets: [] };

/** The active alerts, as the page is handed them. */
export interface ActiveAlerts {
  readonly status: AlertsStatus;
  readonly alerting: Alerting;
  /** What is wrong with the server's disk and files; absent when nothing is. */
  readonly storage?: readonly StorageProblem[] | undefined;
  /** Those that are neither acknowledged nor silenced. */
  readonly count: number;
  /** All active ones; there may be more than are listed. */
  readonly total: number;
  /** The newest first. */
  readonly active: readonly AlertEntry[];
  /** How many active alerts each host has, when that changed; hosts without any are left out. */
  readonly hosts?: ReadonlyMap<string, number>;
  /** The hosts that the observer calls silent, when they changed. */
  readonly silent?: ReadonlySet<string>;
  /** The hosts about which no alert is raised, when they changed. */
  readonly paused?: ReadonlySet<string>;
  /** Why the last alerts ended, by their id, when another one ended. */
  readonly reasons?: ReadonlyMap<string, EndReason>;
  /** The current silences of each host that has any, when they changed. */
  readonly silences?: ReadonlyMap<string, readonly Silence[]>;
  /** The silences that wait for their time; present together with `silences`. */
  readonly planned?: ReadonlyMap<string, readonly Silence[]>;
}

export class AlertMirror {
  readonly #alerts = new Map<string, AlertEntry>();
  readonly #hosts = new Map<string, number>();
  readonly #silent = new Set<string>();
  /** At most `MAX_ACTIVE`; the oldest is dropped. */
  readonly #reasons = new Map<string, EndReason>();
  readonly #silences = new Map<string, readonly Silence[]>();
  readonly #planned = new Map<string, readonly Silence[]>();
  /** `undefined` while the page is up to date. */
  #paused: ReadonlySet<string> | undefined;
  #haveSilencesChanged = false;
  #haveHostsChanged = false;
  #hasOfflineChanged = false;
  #haveReasonsChanged = false;
  #alerting = UNKNOWN_ALERTING;
  #status: AlertsStatus = { state: 'reading' };
  #storage: readonly StorageProblem[] | undefined;
  #count = 0;
  #total = 0;
  #hasChanged = false;

  /** With `active`, a message replaces all that came before it. */
  receive(message: SentAlerts): void {
    const { status, alerting, count, total, active, changed, cleared, hosts } = message;
    this.#status = status;
    this.#alerting = alerting;
    this.#storage = message.storage;
    this.#updateOffline(message);
    if ((message.paused ?? active) !== undefined) this.#paused = new Set(message.paused);
    this.#updateReasons(message);
    this.#updateSilences(message);
    this.#count = count;
    this.#total = total;
    if (active !== undefined || hosts !== undefined) this.#haveHostsChanged = true;
    if (active !== undefined) {
      this.#alerts.clear();
      this.#hosts.clear();
    }
    for (const [host, many] of hosts ?? []) {
      if (many > 0) this.#hosts.set(host, many);
      else this.#hosts.delete(host);
    }
    for (const id of cleared ?? []) this.#alerts.delete(id);
    for (const alert of [...(active ?? []), ...(changed ?? [])]) {
      if (alert.cleared_ms === undefined) this.#alerts.set(alert.id, alert);
      else this.#alerts.delete(alert.id);
    }
    // The server lists no more of them either.
    for (const { id } of this.#newestFirst().slice(MAX_ACTIVE)) this.#alerts.delete(id);
    this.#hasChanged = true;
  }

  /** All active alerts, unless the page is up to date. */
  next(): ActiveAlerts | undefined {
    if (!this.#hasChanged) return undefined;
    this.#hasChanged = false;
    const hosts = this.#haveHostsChanged ? { hosts: this.#hosts } : {};
    const silent = this.#hasOfflineChanged ? { silent: new Set(this.#silent) } : {};
    const paused = this.#paused && { paused: this.#paused };
    this.#paused = undefined;
    const reasons = this.#haveReasonsChanged ? { reasons: new Map(this.#reasons) } : {};
    const silences = this.#haveSilencesChanged
      ? { silences: new Map(this.#silences), planned: new Map(this.#planned) }
      : {};
    this.#haveSilencesChanged = false;
    this.#haveHostsChanged = this.#hasOfflineChanged = this.#haveReasonsChanged = false;
    return {
      status: this.#status,
      alerting: this.#alerting,
      ...(this.#storage && { storage: this.#storage }),
      count: this.#count,
      total: this.#total,
      active: this.#newestFirst(),
      ...hosts,
      ...silent,
      ...paused,
      ...reasons,
      ...silences,
    };
  }

  #updateOffline({ active, hosts = [], silent = [] }: SentAlerts): void {
    const sizeBefore = this.#silent.size;
    const hasNew = silent.some((host) => !this.#silent.has(host));
    if (active !== undefined) this.#silent.clear();
    for (const [host] of hosts) this.#silent.delete(host);
    for (const host of silent) this.#silent.add(host);
    this.#hasOfflineChanged ||= hasNew || this.#silent.size !== sizeBefore;
  }

  #updateSilences({ active, silences = [], planned = [] }: SentAlerts): void {
    if (active !== undefined) {
      this.#silences.clear();
      this.#planned.clear();
    }
    for (const [host, current] of silences) {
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
