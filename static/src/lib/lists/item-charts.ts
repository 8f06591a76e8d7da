/** The charts of one item of a list. An item is written `<kind>:<name>`, as in its alert. Pure. */

import { LIST, partsOf } from '../alerts/kinds';
import { plainChart, type Chart } from '../charts/charts';
import type { HostList, StoredSeries } from '../generated';
import { WHILE_FAILED } from '../messages/lists';
import { columnName } from '../messages/metrics';
import { readMetric, STATE_COLUMN } from '../metrics';

export const listOf = (kind: string, lists: readonly HostList[]): HostList | undefined =>
  lists.find(({ list }) => list.kind === kind);

/** The item that the resource of an alert belongs to, also one that is gone. */
export function itemOfResource(resource: string, lists: readonly HostList[]): string | undefined {
  const [kind, rest] = partsOf(resource);
  if (kind === 'failed') return `service:${rest}`;
  // The name of an item may end like that of a metric.
  if (listOf(kind, lists)?.list.items.some(({ name }) => name === rest)) return resource;
  const { item, family } = readMetric(resource);
  const isOfList = item !== undefined && family === undefined && kind !== 'event' && kind !== LIST;
  return isOfList ? `${kind}:${item}` : undefined;
}

/** A chart for the state and each column. Of an item that is gone, those that history has. */
export function chartsOfItem(
  item: string,
  lists: readonly HostList[],
  stored: readonly StoredSeries[],
): Chart[] {
  const [kind, name] = partsOf(item);
  const hostList = listOf(kind, lists);
  const listed = hostList?.list.items.find((one) => one.name === name);
  const units = new Map<string, string>();
  if (listed?.state !== undefined && !hostList?.derived) units.set(STATE_COLUMN, '%');
  for (const [position, column] of ((listed && hostList?.list.columns) ?? []).entries()) {
    // Not every item has every number: a ping has no certificate, and most containers no quota.
    const hasValues =
      typeof listed?.values?.[position] === 'number' ||
      stored.some(({ resource }) => resource === `${item}:${column.name}`);
    if (!hasValues) continue;
    units.set(column.name, column.unit ?? listed?.unit ?? '');
  }
  for (const { resource, unit = '' } of listed ? [] : stored) {
    const { column } = readMetric(resource);
    if (column !== undefined && resource === `${item}:${column}`) units.set(column, unit);
  }
  // Trackers without lists report a service only while it is failed.
  if (kind === 'service' && units.size === 0) {
    return [plainChart(`failed:${name}`, WHILE_FAILED, '', 'lists')];
  }
  return [...units].map(([column, unit]) => {
    const chart = plainChart(`${item}:${column}`, columnName(column), unit, 'lists');
    return column === STATE_COLUMN ? { ...chart, unit: 'percentage' } : chart;
  });
}
