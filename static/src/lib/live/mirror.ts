/**
 * Keeps a copy of the server's state in the worker, and tracks what the main thread still lacks.
 *
 * The main thread receives one batch of limited size at a time, and asks for the next when it has
 * applied it. A slow or hidden tab therefore gets the newest state, never a backlog: a host that
 * changed ten times meanwhile is handed over once. Memory is bounded by the number of hosts, and by
 * the sparkline points of the visible rows.
 */

import { AlertMirror, type ActiveAlerts } from '../alerts/alert-mirror';
import { readDetail, withLists, type Detail } from '../fleet/detail';
import { merged } from '../fleet/metric-values';
import { sortByName } from '../fleet/names';
import type {
  Changes,
  CheckCounts,
  Detail as SentDetail,
  History,
  Info,
  Link,
  MetricColumns,
  Pipeline,
  Row,
  Series,
  Snapshot,
} from '../generated';
import { POINTS_KEPT } from '../generated/constants';
import { FIELD, FIELD_COUNT, readPoints, readRow } from './rows';
import { ServerClock } from './server-clock';

/**
 * The maximum number of hosts in a batch. Applying a batch takes a few milliseconds, so a large
 * fleet is spread over a few frames.
 */
export const BATCH_HOSTS = 1_000;

/** A sparkline point is three numbers in a batch: the host's index, the time and the percentage. */
export const POINT_NUMBERS = 3;

export type HostEntry = readonly [index: number, info: Info];

/** The states of the hub's components and of the checks. Each is present only if it changed. */
export interface HubStates {
  readonly link?: Link;
  readonly history?: History;
  readonly pipeline?: Pipeline;
  readonly checks?: CheckCounts;
}

/** The server's settings that the dashboard needs. They are present after each snapshot. */
export interface ServerSettings {
  /** The minimum time between two of the server's messages with changes. */
  readonly pushIntervalMs?: number;
  /** The command that adds a host; empty if there is none. */
  readonly addHostCommand?: string;
  readonly serverVersion?: string;
}

/** One update from the worker to the main thread. Its typed arrays are transferred, not copied. */
export interface Batch extends HubStates, ServerSettings {
  /** The server's clock minus the browser's clock, in milliseconds. */
  readonly clockOffsetMs: number;
  /** When the server sent the newest message received, by its clock. */
  readonly newestServerMs: number;
  /** The number of the snapshot. A new snapshot replaces the whole fleet, once it is complete. */
  readonly generation: number;
  /** Whether every host of this generation has been handed over. */
  readonly complete: boolean;
  /** How many samples arrived since the last batch, including those that were coalesced. */
  readonly arrived: number;
  /** All active alerts, if any of them changed. */
  readonly alerts?: ActiveAlerts;
  /** The values of the extra metrics that the dashboard requested, if any changed. */
  readonly metrics?: MetricColumns;
  /** Present when any host's item appeared, disappeared or changed state. */
  readonly itemsChanged?: true;
  /** The removed hosts. Apply these first, then `hosts`, `fields` and `points`. */
  readonly gone: Uint32Array<ArrayBuffer>;
  readonly hosts: readonly HostEntry[];
  /**
   * The hosts whose values are in `fields`. Each has a whole row there, in the order of `FIELD`.
   */
  readonly indices: Uint32Array<ArrayBuffer>;
  readonly fields: Float64Array<ArrayBuffer>;
  /** The sparkline points of the visible rows, each of `POINT_NUMBERS` numbers. */
  readonly points: Float64Array<ArrayBuffer>;
  /** `null` for a host that the server does not know. */
  readonly details: readonly (readonly [host: string, detail: Detail | null])[];
}

export class Mirror {
  readonly alerts = new AlertMirror();
  #fields = new Float64Array(0);
  /** Hosts of the fleet, by index. */
  readonly #hosts = new Set<number>();
  /** The hosts with changes that the main thread lacks, longest waiting first. */
  readonly #changed = new Set<number>();
  readonly #infos = new Map<number, Info>();
  readonly #gone = new Set<number>();
  /**
   * For each visible row, the points that the main thread lacks, as pairs of time and percentage.
   */
  readonly #points = new Map<number, number[]>();
  readonly #details = new Map<string, Detail | null>();
  readonly #clock = new ServerClock();
  #generation = 0;
  /** Hosts of the newest snapshot still to be handed over. */
  readonly #snapshotLeft = new Set<number>();
  #arrived = 0;
  #hubStates: HubStates = {};
  #settings: ServerSettings = {};
  #metrics: MetricColumns | undefined;
  #itemsChanged = false;
  #hasUpdate = false;

  get generation(): number {
    return this.#generation;
  }

  /** Records the time of a connection's first message. `nowMs` is by the browser's clock. */
  beginConnection(serverTimeMs: number, nowMs: number): void {
    this.#clock.begin(serverTimeMs, nowMs);
    this.#hasUpdate = true;
  }

  /**
   * Records the time of a later message. Returns false if the message is older than this
   * connection, which means that the server is replaying it after a reconnect.
   */
  recordTime(serverTimeMs: number, nowMs: number): boolean {
    this.#hasUpdate = true;
    return this.#clock.record(serverTimeMs, nowMs);
  }

  snapshot(snapshot: Snapshot): void {
    this.#generation += 1;
    this.#hosts.clear();
    this.#changed.clear();
    this.#infos.clear();
    this.#gone.clear();
    for (const points of this.#points.values()) points.length = 0;
    this.#settings = {
      pushIntervalMs: snapshot.push_interval_ms,
      addHostCommand: snapshot.add_host_command,
      serverVersion: snapshot.server_version,
    };
    this.setHubStates(snapshot);
    // Sort by name here, so that the main thread has little sorting left to do.
    this.#addHosts(sortByName(snapshot.hosts, ([, info]) => info.host));
    this.#addRows(snapshot.rows, snapshot.server_time_ms);
    this.#snapshotLeft.clear();
    for (const index of this.#changed) this.#snapshotLeft.add(index);
  }

  changes({ gone, hosts, rows = [], points = [], items_changed, server_time_ms }: Changes): void {
    this.#itemsChanged ||= items_changed === true;
    for (const index of gone ?? []) this.#remove(index);
    this.#addHosts(hosts ?? []);
    this.#addRows(rows, server_time_ms);
    this.#arrived += rows.length;
    for (const [index, timestampMs, tenths] of points) {
      this.#addPoint(index, timestampMs, tenths / 10);
    }
  }

  /** Stores the states that are present, and keeps the others. */
  setHubStates({ link, history, pipeline, checks }: HubStates): void {
    this.#hubStates = {
      ...this.#hubStates,
      ...(link && { link }),
      ...(history && { history }),
      ...(pipeline && { pipeline }),
      ...(checks && { checks }),
    };
  }

  /** Adds the earlier sparkline points of rows that have become visible. */
  points(hosts: readonly (readonly [index: number, points: Series])[]): void {
    for (const [index, series] of hosts) {
      // Put them before the points that arrived meanwhile. The main thread sorts each into its
      // series.
      this.#points.get(index)?.unshift(...readPoints(series).slice(-2 * POINTS_KEPT));
    }
  }

  detail(sent: SentDetail): void {
    this.#details.set(sent.host, withLists(this.#details.get(sent.host), readDetail(sent)));
  }

  metrics(sent: MetricColumns): void {
    this.#metrics = merged(this.#metrics, sent);
  }

  /** Keeps sparkline points only for these rows from now on. */
  keepOnly(rows: readonly number[]): void {
    const wanted = new Set(rows);
    for (const index of this.#points.keys()) if (!wanted.has(index)) this.#points.delete(index);
    for (const index of wanted) if (!this.#points.has(index)) this.#points.set(index, []);
  }

  /** The next batch, or `null` when the main thread is up to date. */
  next(): Batch | null {
    if (!this.#hasUpdate && this.#changed.size === 0 && this.#gone.size === 0) return null;
    const alerts = this.alerts.next();
    const gone = Uint32Array.from(this.#gone);
    this.#gone.clear();
    const indices = new Uint32Array(Math.min(BATCH_HOSTS, this.#changed.size));
    const fields = new Float64Array(indices.length * FIELD_COUNT);
    const hosts: HostEntry[] = [];
    let taken = 0;
    for (const index of this.#changed) {
      if (taken === indices.length) break;
      this.#changed.delete(index);
      this.#snapshotLeft.delete(index);
      const info = this.#infos.get(index);
      if (info !== undefined) {
        hosts.push([index, info]);
        this.#infos.delete(index);
      }
      indices[taken] = index;
      fields.set(
        this.#fields.subarray(index * FIELD_COUNT, (index + 1) * FIELD_COUNT),
        taken * FIELD_COUNT,
      );
      taken += 1;
    }
    const batch: Batch = {
      clockOffsetMs: this.#clock.offsetMs,
      newestServerMs: this.#clock.newestMs,
      generation: this.#generation,
      complete: this.#snapshotLeft.size === 0,
      arrived: this.#arrived,
      ...this.#hubStates,
      ...this.#settings,
      ...(alerts && { alerts }),
      ...(this.#metrics && { metrics: this.#metrics }),
      ...(this.#itemsChanged && { itemsChanged: true }),
      gone,
      hosts,
      indices,
      fields,
      points: this.#drainPoints(),
      details: [...this.#details],
    };
    this.#details.clear();
    this.#metrics = undefined;
    this.#itemsChanged = false;
    this.#hubStates = {};
    this.#settings = {};
    this.#arrived = 0;
    this.#hasUpdate = false;
    return batch;
  }

  #addHosts(hosts: readonly HostEntry[]): void {
    for (const [index, info] of hosts) {
      this.#ensureCapacity(index);
      const start = index * FIELD_COUNT;
      if (!this.#hosts.has(index)) {
        this.#hosts.add(index);
        this.#fields.fill(NaN, start, start + FIELD_COUNT);
      }
      this.#fields[start + FIELD.promisedIntervalMs] = info.interval_ms ?? NaN;
      this.#infos.set(index, info);
      this.#changed.add(index);
    }
  }

  #addRows(rows: readonly Row[], serverTimeMs: number): void {
    for (const row of rows) {
      const [index] = row;
      const start = index * FIELD_COUNT;
      readRow(row, this.#fields, start, serverTimeMs);
      this.#changed.add(index);
      this.#addPoint(
        index,
        this.#fields[start + FIELD.timestampMs] ?? NaN,
        this.#fields[start + FIELD.cpu] ?? NaN,
      );
    }
  }

  /** Keeps a sparkline point if its row is visible. */
  #addPoint(index: number, timestampMs: number, cpu: number): void {
    const waiting = this.#points.get(index);
    if (waiting === undefined || Number.isNaN(cpu)) return;
    waiting.push(timestampMs, cpu);
    if (waiting.length > 2 * POINTS_KEPT) waiting.splice(0, waiting.length - 2 * POINTS_KEPT);
  }

  #drainPoints(): Float64Array<ArrayBuffer> {
    const drained: number[] = [];
    for (const [index, points] of this.#points) {
      for (let i = 0; i < points.length; i += 2) {
        drained.push(index, points[i] ?? NaN, points[i + 1] ?? NaN);
      }
      points.length = 0;
    }
    return new Float64Array(drained);
  }

  #remove(index: number): void {
    this.#hosts.delete(index);
    this.#changed.delete(index);
    this.#snapshotLeft.delete(index);
    this.#infos.delete(index);
    this.#points.delete(index);
    this.#gone.add(index);
  }

  #ensureCapacity(index: number): void {
    const needed = (index + 1) * FIELD_COUNT;
    if (needed <= this.#fields.length) return;
    const larger = new Float64Array(Math.max(needed, 2 * this.#fields.length, 64 * FIELD_COUNT));
    larger.set(this.#fields);
    this.#fields = larger;
  }
}
