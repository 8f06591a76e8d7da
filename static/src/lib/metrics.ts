/**
 * Parses metric names, using the server's table of metric families. A family describes the built-in
 * metrics of one form, such as `disk:MOUNT`. Metrics from a host's lists of items, such as
 * `container:db:memory`, have no family; their last part is called the column. The functions have
 * no side effects.
 */

import { FAMILIES, type Family } from './generated/families';

/** The parts of a name such as `cpu`, `disk:/var` or `container:db:memory`. */
export interface MetricName {
  readonly kind: string;
  readonly item: string | undefined;
  readonly column: string | undefined;
  /**
   * `undefined` for a metric of a list, and for a metric that only a third-party analyzer sends.
   */
  readonly family: Family | undefined;
}

/** The column name of an item's availability metric, as in `container:db:state`. */
export const STATE_COLUMN = 'state';

const BY_KIND = new Map<string, Family[]>();
for (const one of FAMILIES) BY_KIND.set(one.kind, [...(BY_KIND.get(one.kind) ?? []), one]);

export function readMetric(name: string): MetricName {
  const [, kind = '', rest] = /^([^:]*)(?::(.*))?$/s.exec(name) ?? [];
  const [, item, column] = /^(.+):([\w.-]+)$/s.exec(rest ?? '') ?? [];
  const families = (BY_KIND.get(kind) ?? []).filter(
    (one) => (one.item === undefined) === (rest === undefined),
  );
  const withColumn = families.find((one) => column !== undefined && one.column === column);
  if (withColumn !== undefined) return { kind, item, column, family: withColumn };
  // The last part was no known column, so it belongs to the item, as in the mount point `/mnt/a:b`.
  const family = families.find((one) => one.column === undefined);
  return family === undefined && item !== undefined
    ? { kind, item, column, family }
    : { kind, item: rest, column: undefined, family };
}

/**
 * Whether `text` can name a metric: it is in the table of families, or has the form `kind:item`.
 */
export function isMetricName(text: string): boolean {
  const { kind, item, family } = readMetric(text);
  return item === undefined ? family !== undefined : item !== '' && /^[\w.-]+$/.test(kind);
}

/** The unit of a metric in the table of families. Lists and scripts send their units themselves. */
export const familyUnit = (name: string): string => readMetric(name).family?.unit ?? '';

export const hasHistory = (name: string): boolean => readMetric(name).family?.has_history ?? true;

export function isOfList(name: string): boolean {
  const { family, column } = readMetric(name);
  return family === undefined && column !== undefined;
}

/** `container:*:cpu` for `container:db:cpu`; `undefined` unless the metric belongs to a list. */
export function columnPattern(name: string): string | undefined {
  const { kind, column, family } = readMetric(name);
  return family === undefined && column !== undefined ? `${kind}:*:${column}` : undefined;
}

/** Whether a metric's values arrive on their own schedule, instead of with every sample. */
export function isSparse(name: string): boolean {
  return isOfList(name) || readMetric(name).kind === 'figure';
}
