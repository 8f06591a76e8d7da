/** Turns metric names into readable titles. Names that users chose stay as they are. */

import { readMetric, STATE_COLUMN } from '../metrics';

const capitalised = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);

const withAcronyms = (text: string) =>
  text.replace(/\b(cpu|crc|gpu|io|oom|raid|smart|tls|ups)\b/g, (word) => word.toUpperCase());

/**
 * Short titles for the common metrics. Other metrics use the longer description from the server's
 * table of metric families.
 */
const HOST_METRIC_NAMES = new Map([
  ['cpu', 'CPU'],
  ['cpu_iowait', 'I/O wait'],
  ['iowait', 'I/O wait'],
  ['cpu_steal', 'Steal'],
  ['memory', 'Memory'],
  ['swap', 'Swap'],
  ['load', 'Load'],
  ['load_1m', 'Load, 1 min'],
  ['temperature', 'Temperature'],
  ['uptime', 'Uptime'],
]);

/** The text before the item's name, by kind. */
const ITEM_METRIC_NAMES = new Map([
  ['figure', ''],
  ['service', ''],
  ['event', ''],
  ['network', 'Traffic of '],
  ['inodes', 'Inodes of '],
  ['inodes_used', 'Used inodes of '],
  ['inodes_total', 'All inodes of '],
  ['temperature', 'Temperature of '],
  ['disk_free', 'Free space of '],
  ['disk_used', 'Used space of '],
  ['disk_total', 'Size of '],
  ['busy', 'Busy time of '],
]);

/** `Container db`, `Free space of /var`, `nginx.service` */
export function itemName(kind: string, item: string): string {
  return (ITEM_METRIC_NAMES.get(kind) ?? `${capitalised(withAcronyms(kind))} `) + item;
}

/** `Memory`, `Read bytes`, `OOM kills` */
export function columnName(column: string): string {
  if (column === STATE_COLUMN) return 'Availability';
  return capitalised(withAcronyms(column.replaceAll('_', ' ')));
}

/** `CPU`, `Disk /var`, `Container db memory` */
export function metricName(name: string): string {
  const { kind, item, column, family } = readMetric(name);
  if (item === undefined) return HOST_METRIC_NAMES.get(kind) ?? family?.help ?? capitalised(kind);
  // The column `value` is an item's only number, so the item's name is enough.
  if (column === undefined || column === 'value') return itemName(kind, item);
  if (kind === 'network') return `Traffic ${column} by ${item}`;
  // Put the column after the item, as in the metric's name. A form such as "memory of db" would not
  // work, because a column's name need not be a noun.
  const word = columnName(column).replace(/^.(?![A-Z])/, (first) => first.toLowerCase());
  return `${itemName(kind, item)} ${word}`;
}
