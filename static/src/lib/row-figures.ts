/** Reads the figures of a row of the table from the store. */

import { DEFAULT_INTERVAL_MS } from './figures';
import * as format from './format';
import type { Info } from './generated/Info';
import type { Store } from './store';

/** A host is back-filling for this long after a late sample; the server reports them every 10 s. */
const BACK_FILLING_MS = 15_000;

export interface RowFigures {
  /** Differs for each reading, as the columns are not reactive. */
  readonly tick: number;
  readonly name: string;
  readonly info: Info | undefined;
  readonly cpu: number;
  readonly memory: number;
  readonly swap: number;
  readonly disk: number;
  readonly load: number;
  readonly receivedBps: number;
  readonly transmittedBps: number;
  readonly temperature: number;
  readonly cpuLevel: number;
  readonly memoryLevel: number;
  readonly swapLevel: number;
  readonly diskLevel: number;
  readonly timestampMs: number;
  readonly receivedMs: number;
  readonly intervalMs: number;
  /** `role=web place=fra` */
  readonly labels: string;
}

/** Reads the current figures of one host. */
export function readRow(store: Store, index: number, tick: number): RowFigures {
  const { columns } = store;
  const info = store.info(index);
  const at = (column: ArrayLike<number>) => column[index] ?? NaN;
  return {
    tick,
    name: info?.host ?? '',
    info,
    cpu: at(columns.cpu),
    memory: at(columns.memory),
    swap: at(columns.swap),
    disk: at(columns.disk),
    load: at(columns.load),
    receivedBps: at(columns.receivedBps),
    transmittedBps: at(columns.transmittedBps),
    temperature: at(columns.temperature),
    cpuLevel: at(columns.cpuLevel),
    memoryLevel: at(columns.memoryLevel),
    swapLevel: at(columns.swapLevel),
    diskLevel: at(columns.diskLevel),
    timestampMs: at(columns.timestampMs),
    receivedMs: at(columns.receivedMs),
    intervalMs: columns.intervalMs[index] ?? DEFAULT_INTERVAL_MS,
    labels: labelText(info),
  };
}

/** The value of a requested metric with its unit; `undefined` when it is unknown. */
export function metricText(store: Store, name: string, index: number): string | undefined {
  const value = store.metrics.value(name, store.info(index)?.host ?? '');
  return Number.isNaN(value) ? undefined : format.amount(value, store.metrics.unit(name) ?? '');
}

/** All labels of a host: `role=web place=fra`. */
export function labelText(info: Info | undefined): string {
  return Object.entries(info?.labels ?? {})
    .map(([name, value]) => `${name}=${value}`)
    .join(' ');
}

/** Empty when the host does not have this label. */
export function labelValue(info: Info | undefined, name: string): string {
  const labels = info?.labels ?? {};
  return Object.hasOwn(labels, name) ? (labels[name] ?? '') : '';
}

/** Whether older samples of a host are arriving. */
export function isBackFilling(lateMs: number | undefined, serverNowMs: number): boolean {
  return lateMs !== undefined && serverNowMs - lateMs <= BACK_FILLING_MS;
}
