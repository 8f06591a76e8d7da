/** The active alerts, as the page shows them. */

import { fleet } from '../fleet/fleet.svelte';
import type {
  AlertEntry,
  Alerting,
  AlertsStatus,
  EndReason,
  Silence,
  StorageProblem,
} from '../generated';
import { UNKNOWN_ALERTING, type ActiveAlerts } from './alert-mirror';
import { minLevels } from './colour';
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
  /** How many active alerts each host has, listed or not; hosts without any are left out. */
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  #counts: ReadonlyMap<string, number> = $state.raw(new Map());
  /** Hosts with a raised `silent` or `stopped` alert, listed or not. No other host is silent. */
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  offlineHosts: ReadonlySet<string> = $state.raw(new Set());
  /** Hosts about which no alert is raised. */
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  paused: ReadonlySet<string> = $state.raw(new Set());
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  #reasons: ReadonlyMap<string, EndReason> = $state.raw(new Map());
  readonly #byHost: ReadonlyMap<string, readonly AlertEntry[]> = $derived(byHost(this.active));
  /** The levels that the listed alerts give their hosts at least. */
  readonly minLevels: ReadonlyMap<string, readonly number[]> = $derived(
    // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
    new Map([...this.#byHost].map(([host, list]) => [host, minLevels(list)])),
  );
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  #silences: ReadonlyMap<string, readonly Silence[]> = $state.raw(new Map());
  /** The silences of each host that wait for their time. They mark nothing as silenced. */
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
  planned: ReadonlyMap<string, readonly Silence[]> = $state.raw(new Map());
  readonly #indices = $derived(indicesOf(this.#counts.keys()));
  /** Indices in the fleet of all hosts with a silence. */
  readonly silencedIndices = $derived(indicesOf(this.#silences.keys()));

  /** Open alerts whose problem is present now. Alerts that are not listed count as failing. */
  readonly urgentCount: number = $derived(
    this.count - this.active.filter((alert) => isOpen(alert, 0) && isDormant(alert)).length,
  );

  /** Whether the server has sent its alerts, be it none. */
  get known(): boolean {
    return this.status.state !== 'reading';
  }

  /** Whether the server can read and store all alerts. */
  get status(): AlertsStatus {
    return this.#newest.status;
  }

  /** Whether the observer runs, as the server said last; `connection.alerting` holds for now. */
  get alerting(): Alerting {
    return this.#newest.alerting;
  }

  /** What is wrong with the server's disk and files. */
  get storage(): readonly StorageProblem[] {
    return this.#newest.storage ?? [];
  }

  /** Why an alert ended that this page had listed. */
  reasonOf(id: string): EndReason | undefined {
    return this.#reasons.get(id);
  }

  /** Open alerts: those that are neither acknowledged nor silenced. */
  get count(): number {
    return this.#newest.count;
  }

  /** All active alerts; more than `active` when there are very many. */
  get total(): number {
    return this.#newest.total;
  }

  /** Whether `active` holds all active alerts, and not only the newest. */
  get areAllListed(): boolean {
    return this.total <= this.active.length;
  }

  /** The newest first. */
  get active(): readonly AlertEntry[] {
    return this.#newest.active;
  }

  /** All hosts with active alerts, be they in the fleet or not. */
  get hosts(): string[] {
    return [...this.#counts.keys()];
  }

  countOf(host: string): number {
    return this.#counts.get(host) ?? 0;
  }

  /** Alerts of a host that are among the listed ones. */
  of(host: string): readonly AlertEntry[] {
    return this.#byHost.get(host) ?? [];
  }

  /** Indices in the fleet of all hosts with active alerts. */
  get indices(): ReadonlySet<number> {
    return this.#indices;
  }

  /** The current silences of a host, or of all hosts; in no order. */
  silencesOf(host?: string): readonly Silence[] {
    return host === undefined
      ? [...this.#silences.values()].flat()
      : (this.#silences.get(host) ?? []);
  }

  receive(newest: ActiveAlerts): void {
    this.#newest = newest;
    if (newest.hosts !== undefined) this.#counts = newest.hosts;
    if (newest.silent !== undefined) this.offlineHosts = newest.silent;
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
