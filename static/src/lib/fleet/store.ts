/**
 * Stores the current state of every host in typed arrays, indexed by host. There is no object per
 * update and no reactive state per host, so ten thousand updates a second cost little more than
 * copying their numbers.
 */

import type { DiskForecast, HostStatus, Info } from '../generated';
import { LATE_INTERVALS } from '../generated/constants';
import { DEFAULT_INTERVAL_MS, FIELD } from '../live/rows';
import { levelOfNumber } from './levels';
import { MetricValues } from './metric-values';
import type { Status } from './status';

/**
 * One array for each metric; `NaN` is a missing value. The arrays are replaced by longer ones as
 * hosts are added, so read them from the store each time.
 */
export interface Columns {
  /** The analyzer's level of usage: 0 for LOW, 1 for MEDIUM and 2 for HIGH. */
  readonly level: Float32Array;
  /** Percentages. */
  readonly cpu: Float32Array;
  readonly memory: Float32Array;
  readonly swap: Float32Array;
  /** The fullest disk. */
  readonly disk: Float32Array;
  /** The load average over one minute. */
  readonly load: Float32Array;
  /** Bytes per second, all interfaces. */
  readonly receivedBps: Float64Array;
  readonly transmittedBps: Float64Array;
  /** The hottest sensor, degrees Celsius. */
  readonly temperature: Float32Array;
  readonly cpuLevel: Float32Array;
  readonly memoryLevel: Float32Array;
  readonly swapLevel: Float32Array;
  readonly diskLevel: Float32Array;
  /** When the newest sample was taken, by the host's clock. */
  readonly timestampMs: Float64Array;
  /** When the server received it, by the server's clock. */
  readonly receivedMs: Float64Array;
  /**
   * The time between messages: as the tracker announces it, or else as measured, or else a second.
   */
  readonly intervalMs: Float64Array;
}

export type Freshness = 'fresh' | 'late' | 'offline';

export interface Store {
  readonly columns: Columns;
  /** The extra metrics that the filter and the table have requested. */
  readonly metrics: Pick<MetricValues, 'value' | 'unit'>;
  /** The hosts that match each item term, by `itemKey`. No entry until the server has responded. */
  readonly itemHosts: ReadonlyMap<string, ReadonlySet<string>>;
  /** The disk of each host that will be full first. Loaded only while the table needs it. */
  readonly forecasts: ReadonlyMap<string, DiskForecast>;
  /** Number of hosts. */
  readonly size: number;
  has(index: number): boolean;
  info(index: number): Info | undefined;
  indexOf(host: string): number | undefined;
  /** Indices of all hosts. */
  all(): Iterable<number>;
  /**
   * How fresh a host's values are. Only the observer decides that a host is `offline`. No host is
   * late while samples cannot reach the dashboard at all: see `Fleet.canDetectLateness`.
   */
  freshness(index: number, serverNowMs: number): Freshness;
  /**
   * Combines what the server has decided: the status from the host's alerts, and the number of its
   * failed items. A host whose values are too old, too few or not evaluated is unknown.
   */
  status(index: number, serverNowMs: number): Status;
  /** Whether the observer considers a host offline, even a host that is not in the fleet. */
  isOffline(host: string): boolean;
}

/** The writable implementation of `Store`. */
export class HostStore implements Store {
  #columns = makeColumns(64);
  #infos: (Info | undefined)[] = [];
  readonly #byName = new Map<string, number>();
  #size = 0;
  readonly metrics = new MetricValues();
  readonly itemHosts = new Map<string, ReadonlySet<string>>();
  /**
   * The time from which missing samples count towards lateness, by the server's clock. It is
   * `Infinity` while no samples can arrive.
   */
  lateCountsFromMs = -Infinity;
  /**
   * Missing samples count towards lateness only up to this server time. Samples after that time
   * could not have reached the dashboard yet.
   */
  lateCountsUntilMs = Infinity;
  /** The status of each host that has an alert which is failing now. */
  statuses: ReadonlyMap<string, HostStatus> = new Map();
  forecasts: ReadonlyMap<string, DiskForecast> = new Map();
  /** The hosts whose alerts are paused. */
  paused: ReadonlySet<string> = new Set();
  /** Whether the observer is known to run. */
  isAlerting = true;

  get columns(): Columns {
    return this.#columns;
  }

  get size(): number {
    return this.#size;
  }

  has(index: number): boolean {
    return this.#infos[index] !== undefined;
  }

  info(index: number): Info | undefined {
    return this.#infos[index];
  }

  indexOf(host: string): number | undefined {
    return this.#byName.get(host);
  }

  /** In order of arrival, which for a snapshot is the order of names. */
  all(): Iterable<number> {
    return this.#byName.values();
  }

  freshness(index: number, serverNowMs: number): Freshness {
    if (this.statuses.size > 0 && this.isOffline(this.#infos[index]?.host ?? '')) return 'offline';
    const untilMs = Math.min(serverNowMs, this.lateCountsUntilMs);
    // A host that is often switched off has no alert that would keep it from looking healthy after
    // an outage of the hub. So it stays off until it sends.
    const staysOff = this.#infos[index]?.expected_offline && this.lateCountsFromMs !== Infinity;
    const countsFromMs = staysOff ? -Infinity : this.lateCountsFromMs;
    const idleMs = untilMs - Math.max(this.#columns.receivedMs[index] ?? NaN, countsFromMs);
    const intervalMs = this.#columns.intervalMs[index] ?? DEFAULT_INTERVAL_MS;
    return idleMs > LATE_INTERVALS * intervalMs ? 'late' : 'fresh';
  }

  status(index: number, serverNowMs: number): Status {
    const { host = '', items, expected_offline: mayBeOff } = this.#infos[index] ?? {};
    // This runs for every host twice a second, so skip the lookups in an empty map or set.
    const alerted = this.statuses.size > 0 ? this.statuses.get(host) : undefined;
    if (alerted === 'offline') return alerted;
    if (this.paused.size > 0 && this.paused.has(host)) return 'paused';
    if (alerted === 'critical') return alerted;
    if (this.freshness(index, serverNowMs) === 'late') return mayBeOff ? 'off' : 'unknown';
    // A failed service or drive is a warning at once. Its alert, if any, makes the host critical.
    if (alerted !== undefined || items?.failed || items?.warning) return 'warning';
    const level = levelOfNumber(this.#columns.level[index]);
    // Without the observer, nothing says whether high usage is harmless.
    const isEvaluated = level !== undefined && (level !== 'HIGH' || this.isAlerting);
    return isEvaluated && this.lateCountsFromMs !== Infinity ? 'ok' : 'unknown';
  }

  isOffline(host: string): boolean {
    return this.statuses.get(host) === 'offline';
  }

  /** Adds a host, or replaces its info, such as its name and labels. */
  setInfo(index: number, info: Info): void {
    if (index >= this.#columns.level.length) this.#grow(index);
    const before = this.#infos[index];
    if (before === undefined) {
      this.#size += 1;
      erase(this.#columns, index);
    } else if (before.host !== info.host) {
      this.#byName.delete(before.host);
    }
    this.#infos[index] = info;
    this.#byName.set(info.host, index);
  }

  remove(index: number): void {
    const info = this.#infos[index];
    if (info === undefined) return;
    this.#infos[index] = undefined;
    if (this.#byName.get(info.host) === index) this.#byName.delete(info.host);
    this.#size -= 1;
  }

  /**
   * Copies one host's values from `fields`, where they begin at `start` in the order of `FIELD`.
   */
  setFields(index: number, fields: Float64Array, start: number): void {
    if (!this.has(index)) return;
    const columns = this.#columns;
    const at = (field: number) => fields[start + field] ?? NaN;
    const finest = (fine: number, rounded: number) => at(Number.isNaN(at(fine)) ? rounded : fine);
    columns.timestampMs[index] = at(FIELD.timestampMs);
    columns.receivedMs[index] = at(FIELD.receivedMs);
    columns.level[index] = at(FIELD.level);
    columns.cpu[index] = finest(FIELD.fineCpu, FIELD.cpu);
    columns.memory[index] = finest(FIELD.fineMemory, FIELD.memory);
    columns.swap[index] = finest(FIELD.fineSwap, FIELD.swap);
    columns.disk[index] = finest(FIELD.fineDisk, FIELD.disk);
    columns.load[index] = finest(FIELD.fineLoad, FIELD.load);
    columns.receivedBps[index] = finest(FIELD.fineReceived, FIELD.receivedBps);
    columns.transmittedBps[index] = finest(FIELD.fineTransmitted, FIELD.transmittedBps);
    columns.temperature[index] = finest(FIELD.fineTemperature, FIELD.temperature);
    columns.cpuLevel[index] = at(FIELD.cpuLevel);
    columns.memoryLevel[index] = at(FIELD.memoryLevel);
    columns.swapLevel[index] = at(FIELD.swapLevel);
    columns.diskLevel[index] = at(FIELD.diskLevel);
    const promisedMs = at(FIELD.promisedIntervalMs);
    const seenMs = at(FIELD.seenIntervalMs);
    columns.intervalMs[index] = promisedMs || seenMs || DEFAULT_INTERVAL_MS;
  }

  /** Takes over the content of another store, which must not be used afterwards. */
  replaceBy(other: HostStore): void {
    this.#columns = other.#columns;
    this.#infos = other.#infos;
    this.#size = other.#size;
    this.#byName.clear();
    for (const [name, index] of other.#byName) this.#byName.set(name, index);
  }

  #grow(index: number): void {
    let length = this.#columns.level.length;
    while (length <= index) length *= 2;
    const grown = makeColumns(length);
    for (const name of Object.keys(grown) as (keyof Columns)[]) {
      grown[name].set(this.#columns[name]);
    }
    this.#columns = grown;
  }
}

function makeColumns(length: number): Columns {
  return {
    level: new Float32Array(length),
    cpu: new Float32Array(length),
    memory: new Float32Array(length),
    swap: new Float32Array(length),
    disk: new Float32Array(length),
    load: new Float32Array(length),
    receivedBps: new Float64Array(length),
    transmittedBps: new Float64Array(length),
    temperature: new Float32Array(length),
    cpuLevel: new Float32Array(length),
    memoryLevel: new Float32Array(length),
    swapLevel: new Float32Array(length),
    diskLevel: new Float32Array(length),
    timestampMs: new Float64Array(length),
    receivedMs: new Float64Array(length),
    intervalMs: new Float64Array(length),
  };
}

/** Clears the values of the host that had this index before. */
function erase(columns: Columns, index: number): void {
  for (const column of Object.values(columns) as Columns[keyof Columns][]) column[index] = NaN;
  columns.intervalMs[index] = DEFAULT_INTERVAL_MS;
}
