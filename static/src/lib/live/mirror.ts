/**
 * The state of the server, kept in the worker as plain numbers, and what the page still lacks of it.
 *
 * The page takes one bounded batch at a time and asks for the next when it has applied it. A page
 * that is slow, or in the background, therefore finds the newest state waiting, never a queue of
 * old ones: a host that changed ten times meanwhile is handed over once. Memory is bounded by the
 * number of hosts, and by the points kept of each row in sight.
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

/** Hosts in one batch: a few milliseconds of the page's time, a whole fleet in a few frames. */
export const BATCH_HOSTS = 1_000;

/** Numbers of a point in a batch: index of the host, time, percentage. */
export const POINT_NUMBERS = 3;

export type HostEntry = readonly [index: number, info: Info];

/** States of the parts between hosts and page, and of the checks; those that changed. */
export interface HubStates {
  readonly link?: Link;
  readonly history?: History;
  readonly pipeline?: Pipeline;
  readonly checks?: CheckCounts;
}

/** Settings of the server that the page follows; present after each snapshot. */
export interface ServerSettings {
  /** Least time between two messages with changes. */
  readonly pushIntervalMs?: number;
  /** The command that adds a machine; empty if there is none. */
  readonly addHostCommand?: string;
  readonly serverVersion?: string;
}

/** One update for the page; made to cross from worker to page cheaply. */
export interface Batch extends HubStates, ServerSettings {
  /** Server clock minus the clock of this machine, in milliseconds. */
  readonly clockOffsetMs: number;
  /** When the server sent the newest message received, by its clock. */
  readonly newestServerMs: number;
  /** Counts snapshots: a new one replaces the whole fleet, once it is complete. */
  readonly generation: number;
  /** Whether every host of this generation has been handed over. */
  readonly complete: boolean;
  /** How many samples arrived since the last batch, coalesced ones included. */
  readonly arrived: number;
  /** All active ones, when any of them changed. */
  readonly alerts?: ActiveAlerts;
  /** Values of the metrics that the page requested, when any changed. */
  readonly metrics?: MetricColumns;
  /** Present when an item of any host came, went or got another state. */
  readonly itemsChanged?: true;
  /** To be applied in this order: removed hosts, hosts, their figures, points. */
  readonly gone: Uint32Array<ArrayBuffer>;
  readonly hosts: readonly HostEntry[];
  /** Hosts whose figures follow in `fields`, all of each, in the order of `FIELD`. */
  readonly indices: Uint32Array<ArrayBuffer>;
  readonly fields: Float64Array<ArrayBuffer>;
  /** Points of the rows in sight, `POINT_NUMBERS` each. */
  readonly points: Float64Array<ArrayBuffer>;
  /** `null` for a host that the server does not know. */
  readonly details: readonly (readonly [host: string, detail: Detail | null])[];
}

export class Mirror {
  readonly alerts = new AlertMirror();
  #fields = new Float64Array(0);
  /** Hosts of the fleet, by index. */
  readonly #hosts = new Set<number>();
  /** Hosts of which the page lacks something, the longest waiting first. */
  readonly #changed = new Set<number>();
  readonly #infos = new Map<number, Info>();
  readonly #gone = new Set<number>();
  /** For each row in sight, the points that the page lacks: time and percentage in turn. */
  readonly #points = new Map<number, number[]>();
  readonly #details = new Map<string, Detail | null>();
  readonly #clock = new ServerClock();
  #generation = 0;
  /** Hosts of the newest snapshot still to be handed over. */
  readonly #snapshotLeft = new Set<number>();
  #arrived = 0;
  #conditions: HubStates = {};
  #settings: ServerSettings = {};
  #metrics: MetricColumns | undefined;
  #itemsChanged = false;
  #hasUpdate = false;

  get generation(): number {
    return this.#generation;
  }

  /** Notes the time of the first message of a connection; `nowMs` is this machine's clock. */
  beginConnection(serverTimeMs: number, nowMs: number): void {
    this.#clock.begin(serverTimeMs, nowMs);
    this.#hasUpdate = true;
  }

  /** Notes the time of a later message. Returns whether it was sent on this connection, not before. */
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
    // In the order of names, so that the page has little left to do to list them.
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

  /** Takes the states that `sent` has; the others stay. */
  setHubStates({ link, history, pipeline, checks }: HubStates): void {
    this.#conditions = {
      ...this.#conditions,
      ...(link && { link }),
      ...(history && { history }),
      ...(pipeline && { pipeline }),
      ...(checks && { checks }),
    };
  }

  /** Earlier points of rows that came into sight. */
  points(hosts: readonly (readonly [index: number, points: Series])[]): void {
    for (const [index, series] of hosts) {
      // They go before what came since; the page puts each in its place.
      this.#points.get(index)?.unshift(...readPoints(series).slice(-2 * POINTS_KEPT));
    }
  }

  detail(sent: SentDetail): void {
    this.#details.set(sent.host, withLists(this.#details.get(sent.host), readDetail(sent)));
  }

  metrics(sent: MetricColumns): void {
    this.#metrics = merged(this.#metrics, sent);
  }

  /** From now on keeps the points of these rows, and of no others. */
  keepOnly(rows: readonly number[]): void {
    const wanted = new Set(rows);
    for (const index of this.#points.keys()) if (!wanted.has(index)) this.#points.delete(index);
    for (const index of wanted) if (!this.#points.has(index)) this.#points.set(index, []);
  }

  /** The next batch, or `null` when the page is up to date. */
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
      ...this.#conditions,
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
    this.#conditions = {};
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

  /** Keeps a point if its row is in sight. */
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
