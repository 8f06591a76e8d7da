/**
 * Stores the current state of every host in typed arrays, indexed by host. There is no object per
 * update and no reactive state per host, so ten thousand updates a second cost little more than
 * copying their numbers.
 */

import type { Info } from '../generated';
import { DEFAULT_INTERVAL_MS, FIELD } from '../live/rows';
import { levelOfNumber, type Grade } from './levels';
import { MetricValues } from './metric-values';

/**
 * One array for each metric; `NaN` is a missing value. The arrays are replaced by longer ones as
 * hosts are added, so read them from the store each time.
 */
export interface Columns {
  /** 0 for LOW, 1 for MEDIUM and 2 for HIGH. An active alert can raise it. */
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

/** After this many intervals without a message a host is late. */
export const LATE_INTERVALS = 3;

export interface Store {
  readonly columns: Columns;
  /** The extra metrics that the filter and the table have requested. */
  readonly metrics: Pick<MetricValues, 'value' | 'unit'>;
  /** The hosts that match each item term, by `itemKey`. No entry until the server has responded. */
  readonly itemHosts: ReadonlyMap<string, ReadonlySet<string>>;
  /** The hosts whose alerts are paused. */
  readonly paused: ReadonlySet<string>;
  /**
   * The time from which missing samples count towards lateness, by the server's clock. It is
   * `Infinity` while no samples can arrive.
   */
  readonly lateCountsFromMs: number;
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
   * The host's level, or `OFFLINE`. It is `UNKNOWN` if the host is paused, or if its values are too
   * old or too few to call it healthy.
   */
  grade(index: number, serverNowMs: number): Grade;
  /** Whether the observer considers a host offline, even a host that is not in the fleet. */
  isOffline(host: string): boolean;
}

const LEVEL_COLUMNS = ['level', 'cpuLevel', 'memoryLevel', 'swapLevel', 'diskLevel'] as const;

/** The writable implementation of `Store`. */
export class HostStore implements Store {
  #columns = makeColumns(64);
  #infos: (Info | undefined)[] = [];
  readonly #byName = new Map<string, number>();
  #size = 0;
  readonly metrics = new MetricValues();
  readonly itemHosts = new Map<string, ReadonlySet<string>>();
  lateCountsFromMs = -Infinity;
  /**
   * Missing samples count towards lateness only up to this server time. Samples after that time
   * could not have reached the dashboard yet.
   */
  lateCountsUntilMs = Infinity;
  /** The hosts that the observer considers offline. */
  offlineHosts: ReadonlySet<string> = new Set();
  paused: ReadonlySet<string> = new Set();

  /** The minimum values that alerts impose on the `LEVEL_COLUMNS`, by host name. */
  #minLevels: ReadonlyMap<string, readonly number[]> = new Map();
  /**
   * For each host whose levels were raised by alerts, the analyzer's original levels, by index.
   * They are restored when the alerts end.
   */
  readonly #analysed = new Map<number, readonly number[]>();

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
    if (this.offlineHosts.size > 0 && this.isOffline(this.#infos[index]?.host ?? ''))
      return 'offline';
    const untilMs = Math.min(serverNowMs, this.lateCountsUntilMs);
    const fromMs = Math.max(this.#columns.receivedMs[index] ?? NaN, this.lateCountsFromMs);
    const idleMs = untilMs - fromMs;
    const intervalMs = this.#columns.intervalMs[index] ?? DEFAULT_INTERVAL_MS;
    return idleMs > LATE_INTERVALS * intervalMs ? 'late' : 'fresh';
  }

  grade(index: number, serverNowMs: number): Grade {
    const freshness = this.freshness(index, serverNowMs);
    if (freshness === 'offline') return 'OFFLINE';
    // A paused host is not monitored, so it is neither healthy nor alarming.
    if (this.paused.size > 0 && this.paused.has(this.#infos[index]?.host ?? '')) return 'UNKNOWN';
    const level = levelOfNumber(this.#columns.level[index]);
    // A stale HIGH still counts, but a stale lower level does not prove that the host is healthy.
    if (freshness === 'late' && level !== 'HIGH') return 'UNKNOWN';
    // A failed service or drive shows as MEDIUM immediately. Its alert, if any, makes the host
    // HIGH.
    const items = this.#infos[index]?.items;
    return level === 'LOW' && (items?.failed || items?.warning) ? 'MEDIUM' : level;
  }

  isOffline(host: string): boolean {
    return this.offlineHosts.has(host);
  }

  /** Adds a host, or replaces its info, such as its name and labels. */
  setInfo(index: number, info: Info): void {
    if (index >= this.#columns.level.length) this.#grow(index);
    const before = this.#infos[index];
    if (before === undefined) {
      this.#size += 1;
      erase(this.#columns, index);
      this.#analysed.delete(index);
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
    if (this.#minLevels.size > 0) this.#applyMinLevels(index);
  }

  /**
   * Raises the levels of hosts to those of their alerts. Returns the hosts that may have changed.
   */
  setMinLevels(levels: ReadonlyMap<string, readonly number[]>): Set<number> {
    const before = [...this.#analysed.keys()];
    for (const [index, analysed] of this.#analysed) {
      LEVEL_COLUMNS.forEach((name, i) => (this.#columns[name][index] = analysed[i] ?? NaN));
    }
    this.#analysed.clear();
    this.#minLevels = levels;
    for (const host of levels.keys()) this.#applyMinLevels(this.indexOf(host) ?? -1);
    return new Set([...before, ...this.#analysed.keys()].filter((index) => this.has(index)));
  }

  #applyMinLevels(index: number): void {
    const min = this.#minLevels.get(this.#infos[index]?.host ?? '');
    // The first entry is the host's overall level. If it is 0, the others are 0 too.
    if (!min?.[0]) return;
    const analysed = LEVEL_COLUMNS.map((name) => this.#columns[name][index] ?? NaN);
    this.#analysed.set(index, analysed);
    LEVEL_COLUMNS.forEach((name, i) => {
      const level = min[i] ?? 0;
      if (level > ((analysed[i] ?? 0) || 0)) this.#columns[name][index] = level;
    });
  }

  /** Takes over the content of another store, which must not be used afterwards. */
  replaceBy(other: HostStore): void {
    this.#columns = other.#columns;
    this.#infos = other.#infos;
    this.#size = other.#size;
    this.#byName.clear();
    for (const [name, index] of other.#byName) this.#byName.set(name, index);
    this.#analysed.clear();
    this.setMinLevels(this.#minLevels);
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
