/** Reads the names of metrics by the server's table of their families. Pure. */

import { FAMILIES, type Family } from './generated/families';

/** A name such as `cpu`, `disk:/var` or `container:db:memory`, in its parts. */
export interface MetricName {
  readonly kind: string;
  readonly item: string | undefined;
  readonly column: string | undefined;
  /** `undefined` for a metric of a list, and for one that another analyzer invented. */
  readonly family: Family | undefined;
}

/** Stands for the column in the name of an item's availability. */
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
  // An item may have colons, as the mount point `/mnt/a:b` has.
  const family = families.find((one) => one.column === undefined);
  return family === undefined && item !== undefined
    ? { kind, item, column, family }
    : { kind, item: rest, column: undefined, family };
}

/** Whether a text can be the name of a metric: one of a family, or of an item of some host. */
export function isMetricName(text: string): boolean {
  const { kind, item, family } = readMetric(text);
  return item === undefined ? family !== undefined : item !== '' && /^[\w.-]+$/.test(kind);
}

/** The unit that the table has for a metric. Lists and scripts send their own. */
export const familyUnit = (name: string): string => readMetric(name).family?.unit ?? '';

export const hasHistory = (name: string): boolean => readMetric(name).family?.has_history ?? true;

export function isOfList(name: string): boolean {
  const { family, column } = readMetric(name);
  return family === undefined && column !== undefined;
}

/** `container:*:cpu` for `container:db:cpu`; `undefined` for a metric that is not of a list. */
export function columnPattern(name: string): string | undefined {
  const { kind, column, family } = readMetric(name);
  return family === undefined && column !== undefined ? `${kind}:*:${column}` : undefined;
}

/** Whether its values come at their own times, and not with every sample. */
export function isSparse(name: string): boolean {
  return isOfList(name) || readMetric(name).kind === 'figure';
}
