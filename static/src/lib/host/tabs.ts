/** The tabs of a host's page, and the charts on each. Pure. */

import { chartOfResource } from './limits';
import type { Chart, Topic } from './charts';

/** `all` has the content of all others, for printing and for the browser's search. */
export const TABS = [
  'overview',
  'cpu',
  'disks',
  'network',
  'lists',
  'other',
  'uptime',
  'system',
  'rules',
  'all',
] as const;
export type Tab = (typeof TABS)[number];

/** Of many disks the overview has the first chart. */
const IN_OVERVIEW = ['cpu', 'memory', 'load', 'network', 'disk-traffic', 'disks-0'];

export function chartsOn(tab: Tab, charts: readonly Chart[]): readonly Chart[] {
  if (tab === 'all') return charts;
  return charts.filter(({ id, topic, stack }) =>
    tab === 'overview' ? stack !== undefined || IN_OVERVIEW.includes(id) : topic === tab,
  );
}

/** The tabs that have content. Without a live host there are only charts and uptime. */
export function tabsOf(charts: readonly Chart[], isLive: boolean, hasLists: boolean): Tab[] {
  const topics = new Set<Tab>(charts.map(({ topic }): Topic => topic));
  return TABS.filter((tab) => {
    if (tab === 'lists') return hasLists;
    if (tab === 'system' || tab === 'rules') return isLive;
    return tab === 'overview' || tab === 'uptime' || tab === 'all' || topics.has(tab);
  });
}

/** The tab on which the chart of a resource is; the overview, if that has it. */
export function tabOfResource(resource: string, charts: readonly Chart[]): Tab | undefined {
  const chart = chartOfResource(charts, resource);
  return chart && (IN_OVERVIEW.includes(chart.id) ? 'overview' : chart.topic);
}
