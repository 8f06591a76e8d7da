/**
 * Builds the stacked charts of a list's items, such as the CPU of containers. The functions have no
 * side effects.
 */

import { MAX_LINES, plainChart, type Chart, type Line } from '../charts/charts';
import type { HistoryResponse } from '../charts/history';
import type { TailSample } from '../charts/live-tail';
import { sortByName } from '../fleet/names';
import type { HostList, StoredSeries } from '../generated';
import { STACK } from '../messages/lists';
import { columnPattern, readMetric } from '../metrics';

/**
 * A stacked chart for each column of a list that is a share of a host metric, such as CPU. A list
 * with neither items nor history gets no chart.
 */
export function stacksOf(lists: readonly HostList[], stored: readonly StoredSeries[]): Chart[] {
  return lists.flatMap(({ list }) => {
    const isStored = ({ resource }: StoredSeries) => resource.startsWith(`${list.kind}:`);
    return (list.columns ?? []).flatMap(({ name, unit = '', part_of: partOf }) => {
      if (partOf === undefined || (list.items.length === 0 && !stored.some(isStored))) return [];
      const pattern = `${list.kind}:*:${name}`;
      const chart = plainChart(pattern, STACK.heading(list, name), unit, 'cpu');
      return [{ ...chart, lines: [], stack: { pattern, partOf } }];
    });
  });
}

/** The values of a list that a stack draws, by their series. */
export function valuesOfStack(pattern: string, { list }: HostList): Map<string, number> {
  const { column } = readMetric(pattern);
  const position = list.columns?.findIndex(({ name }) => name === column) ?? -1;
  return new Map(
    list.items.flatMap(({ name, values }) => {
      const value = values?.[position] ?? undefined;
      return value === undefined ? [] : [[`${list.kind}:${name}:${column ?? ''}`, value]];
    }),
  );
}

/**
 * The lines of a stack: one for each of the items with the highest peaks in history and in the live
 * samples, and one for all others. The items are sorted by name, so that they keep their colours
 * while values change.
 */
export function linesOfStack(
  pattern: string,
  response: HistoryResponse | undefined,
  tail: readonly TailSample[],
): Line[] {
  const peaks = new Map<string, number>();
  const recordPeak = (series: string, value: number | null) => {
    if (value !== null) peaks.set(series, Math.max(value, peaks.get(series) ?? value));
  };
  for (const [series, { maximum }] of response?.series ?? []) {
    if (columnPattern(series) === pattern) for (const value of maximum) recordPeak(series, value);
  }
  for (const { values } of tail) for (const [series, value] of values) recordPeak(series, value);
  const ranked = [...peaks].sort((a, b) => b[1] - a[1]).map(([series]) => series);
  // The server sends the sum of the small items as a series that is named like the pattern.
  const allFit = ranked.length <= MAX_LINES && !peaks.has(pattern);
  const named = ranked.filter((series) => series !== pattern).slice(0, MAX_LINES - Number(!allFit));
  const lines = named.map((series) => ({ name: readMetric(series).item ?? '', parts: [series] }));
  const parts = ranked.filter((series) => !named.includes(series));
  const others = allFit ? [] : [{ name: STACK.others, parts, isOthers: true }];
  return [...sortByName(lines, ({ name }) => name), ...others];
}
