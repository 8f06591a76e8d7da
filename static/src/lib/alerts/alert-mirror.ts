/**
 * The active alerts, kept in the worker. The page is handed all of them whenever something changed,
 * which is bounded: a page that was slow finds the newest state, never a queue.
 */

import type { AlertEntry } from '../generated/AlertEntry';
import type { Alerts as SentAlerts } from '../generated/Alerts';
import type { AlertsStatus } from '../generated/AlertsStatus';
import { MAX_ACTIVE } from '../generated/constants';

/** The active alerts, as the page is handed them. */
export interface ActiveAlerts {
  readonly status: AlertsStatus;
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
}

export class AlertMirror {
  readonly #alerts = new Map<string, AlertEntry>();
  readonly #hosts = new Map<string, number>();
  #haveHostsChanged = false;
  #status: AlertsStatus = { state: 'reading' };
  #count = 0;
  #total = 0;
  #hasChanged = false;

  /** With `active`, a message replaces all that came before it. */
  take({ status, count, total, active, changed, cleared, hosts }: SentAlerts): void {
    this.#status = status;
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
    this.#haveHostsChanged = false;
    return {
      status: this.#status,
      count: this.#count,
      total: this.#total,
      active: this.#newestFirst(),
      ...hosts,
    };
  }

  #newestFirst(): AlertEntry[] {
    return [...this.#alerts.values()].sort(
      (a, b) => b.since_ms - a.since_ms || (a.id < b.id ? 1 : -1),
    );
  }
}
