/**
 * Holds the active alerts and the silences as reactive state.
 *
 * The server sends only the newest `MAX_ACTIVE` alerts, which are called "listed". Older alerts are
 * "unlisted": they appear only in the counts.
 */

import { fleet } from '../fleet/fleet.svelte';
import type { Status } from '../fleet/status';
import type {
  AlertEntry,
  Alerting,
  AlertKind,
  AlertsStatus,
  EndReason,
  HostStatus,
  PendingAlert,
  Silence,
  StorageProblem,
} from '../generated';
import { UNKNOWN_ALERTING, type ActiveAlerts } from './alert-mirror';
import { alertsAbout, isUrgent } from './colour';
import { isOpen } from './list';
import { isDormant } from './recurrence';

const NONE: ActiveAlerts = {
  status: { state: 'reading' },
  alerting: UNKNOWN_ALERTING,
  count: 0,
  total: 0,
  active: [],
};

export class Alerts {
  #newest: ActiveAlerts = $state.raw(NONE);
  /** The number of active alerts of each host that has any, including unlisted alerts. */
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  #counts: ReadonlyMap<string, number> = $state.raw(new Map());
  /** The status that the server has derived from each host's alerts, listed or not. */
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  statuses: ReadonlyMap<string, HostStatus> = $state.raw(new Map());
  /** The hosts whose alerts are paused. */
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  paused: ReadonlySet<string> = $state.raw(new Set());
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  #reasons: ReadonlyMap<string, EndReason> = $state.raw(new Map());
  readonly #byHost: ReadonlyMap<string, readonly AlertEntry[]> = $derived(byHost(this.active));
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  #silences: ReadonlyMap<string, readonly Silence[]> = $state.raw(new Map());
  /** The scheduled silences of each host. They have not begun, so they mark nothing as silenced. */
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  planned: ReadonlyMap<string, readonly Silence[]> = $state.raw(new Map());
  readonly #indices = $derived(indicesOf(this.#counts.keys()));
  /** The fleet indices of the hosts with an active silence. */
  readonly silencedIndices = $derived(indicesOf(this.#silences.keys()));

  /**
   * The number of open alerts, without the recurring ones whose problem is currently absent. All
   * unlisted open alerts are counted, because their state is not known here.
   */
  readonly urgentCount: number = $derived(
    this.count - this.active.filter((alert) => isOpen(alert, 0) && isDormant(alert)).length,
  );

  /** Whether the server has sent its list of alerts, even an empty one. */
  get known(): boolean {
    return this.status.state !== 'reading';
  }

  /** Whether the server can read and store all alerts. */
  get status(): AlertsStatus {
    return this.#newest.status;
  }

  /**
   * Whether the observer runs, as last reported. Prefer `connection.alerting`, which becomes
   * unknown while the dashboard is disconnected.
   */
  get alerting(): Alerting {
    return this.#newest.alerting;
  }

  /** Problems with the server's disk and files. */
  get storage(): readonly StorageProblem[] {
    return this.#newest.storage ?? [];
  }

  /** Why a previously listed alert ended. */
  reasonOf(id: string): EndReason | undefined {
    return this.#reasons.get(id);
  }

  /** The number of open alerts, which are neither acknowledged nor silenced. */
  get count(): number {
    return this.#newest.count;
  }

  /** The number of active alerts. It exceeds the length of `active` when there are very many. */
  get total(): number {
    return this.#newest.total;
  }

  /** Whether `active` holds all active alerts, and not only the newest. */
  get areAllListed(): boolean {
    return this.total <= this.active.length;
  }

  /** The listed alerts, newest first. The server lists at most `MAX_ACTIVE`. */
  get active(): readonly AlertEntry[] {
    return this.#newest.active;
  }

  /** The hosts with active alerts, including hosts that are not in the fleet. */
  get hosts(): string[] {
    return [...this.#counts.keys()];
  }

  isOffline(host: string): boolean {
    return this.statuses.get(host) === 'offline';
  }

  countOf(host: string): number {
    return this.#counts.get(host) ?? 0;
  }

  /** The listed alerts of a host. */
  of(host: string): readonly AlertEntry[] {
    return this.#byHost.get(host) ?? [];
  }

  /** Whether a silence covers all alerts of a host, or those of one `resource` and `kind`. */
  isSilenced(host: string, resource?: string, kind?: AlertKind): boolean {
    return this.silencesOf(host).some(
      (one) => (one.kind ?? kind) === kind && (one.resource ?? resource) === resource,
    );
  }

  /** Whether the problems of a host, or of its `resource`, are all acknowledged or silenced. */
  isQuiet(host: string, resource?: string): boolean {
    if (this.isSilenced(host, resource)) return true;
    const listed = this.of(host);
    const meant = listed.filter(
      (one) => !isDormant(one) && (resource ?? one.resource) === one.resource,
    );
    return meant.length > 0 && !meant.some(isUrgent) && listed.length >= this.countOf(host);
  }

  /** The fleet indices of the hosts whose problems are all acknowledged or silenced. */
  readonly quietIndices = $derived(
    indicesOf(
      [...this.#byHost.keys(), ...this.#silences.keys()].filter((one) => this.isQuiet(one)),
    ),
  );

  /** Whether `status` is a problem, and all hosts that have it are quiet. */
  areAllQuiet(status: Status, nowMs: number): boolean {
    const quiet = [...this.quietIndices].filter((one) => fleet.store.status(one, nowMs) === status);
    return status !== 'ok' && quiet.length >= fleet.counts[status];
  }

  /** The unsilenced alerts of a host whose hold time is running. */
  pendingOf(host: string): PendingAlert[] {
    return (this.alerting.pending ?? []).filter(
      (one) =>
        one.host === host &&
        !this.isSilenced(host, one.resource, 'level') &&
        alertsAbout(this.of(host), one.resource).every(
          (alert) => alert.kind !== 'level' || isDormant(alert),
        ),
    );
  }

  /** The fleet indices of the hosts with active alerts. */
  get indices(): ReadonlySet<number> {
    return this.#indices;
  }

  /** The active silences of a host, or of all hosts, unsorted. */
  silencesOf(host?: string): readonly Silence[] {
    return host === undefined
      ? [...this.#silences.values()].flat()
      : (this.#silences.get(host) ?? []);
  }

  receive(newest: ActiveAlerts): void {
    this.#newest = newest;
    if (newest.hosts !== undefined) this.#counts = newest.hosts;
    if (newest.statuses !== undefined) this.statuses = newest.statuses;
    if (newest.paused !== undefined) this.paused = newest.paused;
    if (newest.reasons !== undefined) this.#reasons = newest.reasons;
    if (newest.silences !== undefined) this.#silences = newest.silences;
    if (newest.planned !== undefined) this.planned = newest.planned;
  }
}

function indicesOf(hosts: Iterable<string>): ReadonlySet<number> {
  return new Set([...hosts].flatMap((host) => fleet.indexOf(host) ?? []));
}

function byHost(active: readonly AlertEntry[]): Map<string, AlertEntry[]> {
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  const hosts = new Map<string, AlertEntry[]>();
  for (const alert of active) {
    const others = hosts.get(alert.host);
    if (others === undefined) hosts.set(alert.host, [alert]);
    else others.push(alert);
  }
  return hosts;
}

export const alerts = new Alerts();
