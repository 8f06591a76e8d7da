/**
 * Chooses the charts of one item, such as a container. A host reports its items in lists, whose
 * columns are the items' metrics. An item is named `<kind>:<name>`, as in alerts. The functions
 * have no side effects.
 */

import { LIST, partsOf } from '../alerts/kinds';
import { plainChart, type Chart } from '../charts/charts';
import type { HostList, StoredSeries } from '../generated';
import { WHILE_FAILED } from '../messages/lists';
import { columnName } from '../messages/metrics';
import { readMetric, STATE_COLUMN } from '../metrics';

export const listOf = (kind: string, lists: readonly HostList[]): HostList | undefined =>
  lists.find(({ list }) => list.kind === kind);

/** The item that an alert's resource belongs to, even an item that no longer exists. */
export function itemOfResource(resource: string, lists: readonly HostList[]): string | undefined {
  const [kind, rest] = partsOf(resource);
  if (kind === 'failed') return `service:${rest}`;
  // Look for an exact match first: an item's name may itself end in something like `:memory`.
  if (listOf(kind, lists)?.list.items.some(({ name }) => name === rest)) return resource;
  const { item, family } = readMetric(resource);
  const isOfList = item !== undefined && family === undefined && kind !== 'event' && kind !== LIST;
  return isOfList ? `${kind}:${item}` : undefined;
}

/**
 * One chart for an item's state, and one for each column. A removed item gets a chart for each of
 * its series in history.
 */
export function chartsOfItem(
  item: string,
  lists: readonly HostList[],
  stored: readonly StoredSeries[],
): Chart[] {
  const [kind, name] = partsOf(item);
  const hostList = listOf(kind, lists);
  const listed = hostList?.list.items.find((one) => one.name === name);
  const units = new Map<string, string>();
  // A `derived` list was made by the server from a host's failed services, and has no history of
  // states.
  if (listed?.state !== undefined && !hostList?.derived) units.set(STATE_COLUMN, '%');
  for (const [position, column] of ((listed && hostList?.list.columns) ?? []).entries()) {
    // Skip columns without values: a ping has no certificate, and most containers have no quota.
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
  // A tracker that sends no lists reports a service only while it is failed.
  if (kind === 'service' && units.size === 0) {
    return [plainChart(`failed:${name}`, WHILE_FAILED, '', 'lists')];
  }
  return [...units].map(([column, unit]) => {
    const chart = plainChart(`${item}:${column}`, columnName(column), unit, 'lists');
    return column === STATE_COLUMN ? { ...chart, unit: 'percentage' } : chart;
  });
}
