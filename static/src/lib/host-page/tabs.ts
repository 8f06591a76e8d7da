/**
 * Defines the tabs of a host's page, and decides which one a URL opens. The functions have no side
 * effects.
 */

import { LIST, partsOf } from '../alerts/kinds';
import type { Chart } from '../charts/charts';
import { chartOfResource } from '../charts/thresholds';
import type { HostList } from '../generated';
import { itemOfResource } from '../lists/item-charts';
import type { Query } from '../route';

/** The sub-tabs of the Metrics tab. */
export const TOPICS = ['cpu', 'disks', 'network', 'other'] as const;

/** The values of `tab` in the URL. `all` combines all other tabs, for printing. */
const TABS = ['overview', ...TOPICS, 'lists', 'uptime', 'system', 'rules', 'all'] as const;
export type HostTab = (typeof TABS)[number];

/** The ids of the overview's charts. If the disks need several charts, it shows only the first. */
const IN_OVERVIEW = ['cpu', 'memory', 'load', 'network', 'disk-traffic', 'disks-0'];

export function chartsOn(tab: HostTab, charts: readonly Chart[]): readonly Chart[] {
  if (tab === 'all') return charts;
  return charts.filter(({ id, topic, stack }) =>
    tab === 'overview' ? stack !== undefined || IN_OVERVIEW.includes(id) : topic === tab,
  );
}

/** The tab that a URL opens. A host that exists only in history has only charts and uptime. */
export function tabOf(query: Query, charts: readonly Chart[], isLive: boolean): HostTab {
  const tab = TABS.find((one) => one === query.tab) ?? 'overview';
  if (TOPICS.some((topic) => topic === tab) && chartsOn(tab, charts).length === 0)
    return 'overview';
  const needsHost = tab === 'system' || tab === 'rules' || (tab === 'lists' && !query.item);
  return needsHost && !isLive ? 'overview' : tab;
}

/**
 * The kind of list that a URL selects on the `lists` tab: directly, or through an item or an alert.
 */
export function kindOf({ item, kind, resource = '' }: Query): string | undefined {
  if (item !== undefined) return partsOf(item)[0];
  const [family, part] = partsOf(resource);
  return kind ?? (family === LIST ? part : undefined);
}

/** The tab and the item that show the resource of an alert; `undefined` for the overview. */
export function queryForResource(
  resource: string,
  charts: readonly Chart[],
  lists: readonly HostList[],
): Query | undefined {
  const chart = chartOfResource(charts, resource);
  if (chart) return IN_OVERVIEW.includes(chart.id) ? undefined : { tab: chart.topic };
  const item = itemOfResource(resource, lists);
  if (item !== undefined) return { tab: 'lists', item };
  return resource.startsWith(`${LIST}:`) ? { tab: 'lists' } : undefined;
}
