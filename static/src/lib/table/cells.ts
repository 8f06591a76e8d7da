/** Reads the cells of the host table from the store. */

import { COMPARED, type ComparedName } from '../filter/filter';
import { labelText as oneLabel } from '../fleet/label';
import { levelOfNumber } from '../fleet/levels';
import type { Store } from '../fleet/store';
import * as format from '../format';
import type { DiskForecast, Info } from '../generated';
import { LEVEL_NAMES } from '../messages/common';
import { FULL_NOW } from '../messages/table';
import {
  isLabelColumn,
  isMetricColumn,
  labelOf,
  metricOf,
  type HostColumn,
  type LabelColumn,
} from './columns';

/**
 * A host is "back-filling" while it sends the samples that it buffered during an outage. It is
 * shown as such for this long after the last late sample, because the server reports late samples
 * only every 10 s.
 */
const BACK_FILLING_MS = 15_000;

const FORMATS: Readonly<Record<ComparedName, (value: number) => string>> = {
  cpu: format.percentage,
  memory: format.percentage,
  swap: format.percentage,
  disk: format.percentage,
  load: format.load,
  received: format.rate,
  sent: format.rate,
  temperature: format.temperature,
};

/** The columns whose cells are a single value. */
export type ValueColumn = Exclude<HostColumn | LabelColumn, 'name' | 'level' | 'chart'>;

/** The disk of a host that will be full first. */
export const soonestFull = (store: Store, index: number): DiskForecast | undefined =>
  store.forecasts.get(store.info(index)?.host ?? '');

/** The text of a cell; empty when the host does not report it. Only `age` needs the time. */
export function cellText(
  store: Store,
  index: number,
  column: ValueColumn,
  serverNowMs = NaN,
): string {
  const { columns, metrics } = store;
  const info = store.info(index);
  const write = (value = NaN, how = format.age) => (Number.isNaN(value) ? '' : how(value));
  if (column === 'labels') return labelText(info);
  if (column === 'usage') {
    const level = levelOfNumber(columns.level[index]);
    return level === undefined ? '' : LEVEL_NAMES[level];
  }
  if (column === 'full') {
    const forecast = soonestFull(store, index);
    return forecast?.full_in_ms === 0 ? FULL_NOW : (forecast?.full_in ?? '');
  }
  if (column === 'age') return write(serverNowMs - (columns.receivedMs[index] ?? NaN));
  if (column === 'uptime')
    return write((columns.timestampMs[index] ?? NaN) - (info?.booted_ms ?? NaN));
  if (isLabelColumn(column)) return labelValue(info, labelOf(column));
  if (!isMetricColumn(column)) return write(columns[COMPARED[column]][index], FORMATS[column]);
  const name = metricOf(column);
  return write(metrics.value(name, info?.host ?? ''), (value) =>
    format.amount(value, metrics.unit(name) ?? ''),
  );
}

/** The labels of a host as `role=web`, and its tags as `prod`. */
export const labelTexts = (info: Info | undefined): string[] =>
  Object.entries(info?.labels ?? {}).map(([name, value]) => oneLabel(name, value));

export const labelText = (info: Info | undefined): string => labelTexts(info).join(' ');

/** Empty when the host does not have this label. */
export function labelValue(info: Info | undefined, name: string): string {
  const labels = info?.labels ?? {};
  return Object.hasOwn(labels, name) ? (labels[name] ?? '') : '';
}

/** Whether older samples of a host are arriving. `lateMs` is when the last such sample arrived. */
export function isBackFilling(lateMs: number | undefined, serverNowMs: number): boolean {
  return lateMs !== undefined && serverNowMs - lateMs <= BACK_FILLING_MS;
}
