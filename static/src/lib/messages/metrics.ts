/** Turns metric names into readable titles. Names that users chose stay as they are. */

import { QUANTITY_NAMES } from '../generated/constants';
import { readMetric, STATE_COLUMN } from '../metrics';

const capitalised = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);

const withAcronyms = (text: string) =>
  text.replace(/\b(cpu|crc|gpu|io|oom|raid|smart|tls|ups)\b/g, (word) =>
    word === 'io' ? 'I/O' : word.toUpperCase(),
  );

/** The noun by which alerts name what a metric measures, such as `response time`. */
const nounOf = (kind: string, column = ''): string | undefined =>
  QUANTITY_NAMES.find((row) => ['', kind].includes(row[0]) && ['', column].includes(row[1]))?.[2];

/**
 * Short titles for common metrics without a noun. Others use the longer description from the
 * server's table of metric families.
 */
const HOST_METRIC_NAMES = new Map([
  ['cpu', 'CPU'],
  ['iowait', 'I/O wait'],
  ['cpu_steal', 'CPU steal'],
  ['memory', 'Memory'],
  ['swap', 'Swap'],
  ['load', 'Load'],
  ['uptime', 'Uptime'],
]);

/** The text before the item's name, by kind. */
const ITEM_METRIC_NAMES = new Map([
  ['figure', ''],
  ['service', ''],
  ['event', ''],
  ['inodes_used', 'Used inodes on '],
  ['inodes_total', 'Total inodes on '],
  ['disk_total', 'Size of '],
  ['smart', 'Drive '],
  ['zpool', 'ZFS pool '],
]);

/** Column names that do not read well as they are. */
const COLUMN_NAMES = new Map([
  [STATE_COLUMN, 'Availability'],
  ['read_bytes', 'Disk reads'],
  ['written_bytes', 'Disk writes'],
  ['hours', 'Power-on hours'],
]);

/** `Container db`, `Free space on /var`, `nginx.service` */
export function itemName(kind: string, item: string): string {
  if (kind === 'pressure' && /^\w+$/.test(item)) return `${columnName(item)} pressure`;
  const noun = nounOf(kind);
  if (noun)
    return `${capitalised(noun)} ${['temperature', 'busy'].includes(kind) ? 'of' : 'on'} ${item}`;
  return (ITEM_METRIC_NAMES.get(kind) ?? `${capitalised(withAcronyms(kind))} `) + item;
}

/** `Memory`, `Disk reads`, `OOM kills` */
export function columnName(column: string): string {
  return COLUMN_NAMES.get(column) ?? capitalised(withAcronyms(column.replaceAll('_', ' ')));
}

/** `CPU`, `Disk /var`, `Container db memory`, `Memory pressure (some)` */
export function metricName(name: string): string {
  const { kind, item, column, family } = readMetric(name);
  const noun = nounOf(kind, column);
  if (item === undefined)
    return HOST_METRIC_NAMES.get(kind) ?? capitalised(noun ?? family?.help ?? kind);
  // The column `value` is an item's only number, so the item's name is enough.
  if (column === undefined || column === 'value') return itemName(kind, item);
  if (kind === 'network') return `${capitalised(noun ?? column)} on ${item}`;
  if (kind === 'pressure') return `${itemName(kind, item)} (${column})`;
  // Put the column after the item, as in the metric's name. A form such as "memory of db" would not
  // work, because a column's name need not be a noun.
  const word = columnName(column).replace(/^.(?![A-Z/])/, (first) => first.toLowerCase());
  return `${itemName(kind, item)} ${noun ?? word}`;
}
