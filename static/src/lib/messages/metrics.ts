/** Turns metric names into readable titles. Names that users chose stay as they are. */

import { readMetric, STATE_COLUMN } from '../metrics';

const capitalised = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);

const withAcronyms = (text: string) =>
  text.replace(/\b(cpu|crc|gpu|io|oom|raid|smart|tls|ups)\b/g, (word) =>
    word === 'io' ? 'I/O' : word.toUpperCase(),
  );

/**
 * Short titles for the common metrics. Other metrics use the longer description from the server's
 * table of metric families.
 */
const HOST_METRIC_NAMES = new Map([
  ['cpu', 'CPU'],
  ['cpu_iowait', 'I/O wait'],
  ['iowait', 'I/O wait'],
  ['cpu_steal', 'CPU steal'],
  ['memory', 'Memory'],
  ['swap', 'Swap'],
  ['load', 'Load'],
  ['load_1m', 'Load average'],
  ['temperature', 'Temperature'],
  ['uptime', 'Uptime'],
]);

/** The text before the item's name, by kind. */
const ITEM_METRIC_NAMES = new Map([
  ['figure', ''],
  ['service', ''],
  ['event', ''],
  ['network', 'Traffic on '],
  ['inodes', 'Inodes on '],
  ['inodes_used', 'Used inodes on '],
  ['inodes_total', 'Total inodes on '],
  ['temperature', 'Temperature of '],
  ['disk_free', 'Free space on '],
  ['disk_used', 'Used space on '],
  ['disk_total', 'Size of '],
  ['smart', 'Drive '],
  ['zpool', 'ZFS pool '],
  ['busy', 'Utilization of '],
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
  return (ITEM_METRIC_NAMES.get(kind) ?? `${capitalised(withAcronyms(kind))} `) + item;
}

/** `Memory`, `Disk reads`, `OOM kills` */
export function columnName(column: string): string {
  return COLUMN_NAMES.get(column) ?? capitalised(withAcronyms(column.replaceAll('_', ' ')));
}

/** `CPU`, `Disk /var`, `Container db memory`, `Memory pressure (some)` */
export function metricName(name: string): string {
  const { kind, item, column, family } = readMetric(name);
  if (item === undefined) return HOST_METRIC_NAMES.get(kind) ?? family?.help ?? capitalised(kind);
  // The column `value` is an item's only number, so the item's name is enough.
  if (column === undefined || column === 'value') return itemName(kind, item);
  if (kind === 'network') return `Traffic ${column} on ${item}`;
  if (kind === 'pressure') return `${itemName(kind, item)} (${column})`;
  // Put the column after the item, as in the metric's name. A form such as "memory of db" would not
  // work, because a column's name need not be a noun.
  const word = columnName(column).replace(/^.(?![A-Z/])/, (first) => first.toLowerCase());
  return `${itemName(kind, item)} ${word}`;
}
