/**
 * Converts a host's alert rules to the thresholds that its charts show. The functions have no side
 * effects.
 *
 * A `ThresholdLine` is the horizontal marker of one threshold. Everywhere else, a "line" is one of
 * the chart's data curves, in `Chart.lines`.
 */

import { alertLevelOf } from '../alerts/colour';
import { resourcesFor, shows } from '../alerts/series';
import type { AlertEntry, ResourceThresholds, RuleText } from '../generated';
import { columnPattern, readMetric } from '../metrics';
import { resourcesOf, type Chart } from './charts';
import type { ChartData, Summary } from './chart-data';

/** The rules of a host, and what is needed to turn them into values. */
export interface ActiveRules {
  readonly rules: readonly RuleText[];
  /** The values at which levels begin, for rules that name a level instead of a value. */
  readonly levelThresholds: readonly ResourceThresholds[];
  /** The number of cores. A load threshold is per core. */
  readonly cores: number | undefined;
  /**
   * Network interfaces whose traffic is also counted by another interface. The rule for all
   * interfaces does not apply to them.
   */
  readonly duplicates: readonly string[];
}

/** A threshold, which a chart shows as a horizontal marker. */
export interface ThresholdLine {
  /** In the unit of the chart. */
  readonly value: number;
  /** Whether the alert is raised when the metric falls below `value`, instead of reaching it. */
  readonly isBelow: boolean;
  /** The names of the lines that the threshold applies to; empty when it applies to all lines. */
  readonly names: readonly string[];
  /** The indices of those lines in `Chart.lines`. Unlike `names`, this is never empty. */
  readonly lines: readonly number[];
  /** The metric to open in the threshold form. It is taken from the first of those lines. */
  readonly metric: string;
  /** The rule's description. */
  readonly text: string;
}

/** The first chart that shows the resource of an alert, such as `disk:/var` or `temperature`. */
export function chartOfResource(charts: readonly Chart[], resource: string): Chart | undefined {
  // A URL may name only the kind, such as `disk`.
  const fits = (series: string) => shows(series, resource) || readMetric(series).kind === resource;
  return charts.find((chart) => resourcesOf(chart).some(fits));
}

/**
 * The distinct thresholds of a chart's lines. A line that shows the sum of several series has no
 * threshold, because rules evaluate each series separately. `order` has the indices of the lines; a
 * threshold that several lines share is edited for the first of them.
 */
export function thresholdLines(
  chart: Chart,
  activeRules: ActiveRules,
  order: readonly number[] = [...chart.lines.keys()],
): ThresholdLine[] {
  const thresholds: (ThresholdLine & { names: string[]; lines: number[] })[] = [];
  for (const line of order) {
    const { name = '', parts = [] } = chart.lines[line] ?? {};
    for (const threshold of parts.length === 1 ? thresholdsOf(parts[0] ?? '', activeRules) : []) {
      const same = thresholds.find(
        (one) => one.value === threshold.value && one.isBelow === threshold.isBelow,
      );
      if (same === undefined) thresholds.push({ ...threshold, names: [name], lines: [line] });
      else if (!same.lines.includes(line)) {
        same.names.push(name);
        same.lines.push(line);
      }
    }
  }
  return thresholds
    .map((one) => (one.names.length < chart.lines.length ? one : { ...one, names: [] }))
    .sort((one, other) => Math.min(...one.lines) - Math.min(...other.lines));
}

/**
 * The indices of a chart's lines, beginning with the one that the user most likely looks at. Like
 * the disk gauge, this prefers a line with an alert, and then the highest latest value.
 */
export function linesByConcern(
  chart: Chart,
  data: ChartData,
  alerts: readonly AlertEntry[],
): number[] {
  const hasAlert = (line: number) =>
    alertLevelOf(alerts, chart.lines[line]?.parts[0] ?? '') ? 1 : 0;
  const latest = (line: number) => data.lines[line]?.average.findLast((one) => one !== null) ?? 0;
  return [...chart.lines.keys()].sort((a, b) => hasAlert(b) - hasAlert(a) || latest(b) - latest(a));
}

/**
 * Whether to draw a threshold across the whole chart. That would mislead if a line to which the
 * threshold does not apply comes closer to it than the lines to which it does.
 */
export function isAcross(
  threshold: ThresholdLine,
  summaries: readonly (Summary | null)[],
): boolean {
  // The highest value of the lines that the threshold covers, or of the other lines. For a lower
  // threshold it is their lowest value, negated, so that a larger result is always worse.
  const extremeOf = (isCovered: boolean) =>
    Math.max(
      ...summaries.map((summary, line) => {
        if (summary === null || threshold.lines.includes(line) !== isCovered) return -Infinity;
        return threshold.isBelow ? -summary.minimum : summary.maximum;
      }),
    );
  return extremeOf(true) >= extremeOf(false);
}

export function thresholdsOf(
  series: string,
  { rules, levelThresholds, cores, duplicates }: ActiveRules,
): Omit<ThresholdLine, 'names' | 'lines'>[] {
  const levels = levelThresholds.find((one) => one.resource === series);
  const levelValues = { LOW: 0, MEDIUM: levels?.medium, HIGH: levels?.high };
  const ruleOf = (name: string) =>
    rules.find(({ limit: threshold }) => threshold?.resource === name);
  return resourcesFor(series).flatMap((resource) => {
    const { kind, item = '', column, family } = readMetric(resource);
    // The rule for a kind, such as `disk`, applies to each item that has no rule of its own.
    const hasRuleForKind = family !== undefined && column === undefined;
    const isDuplicate = kind === 'network' && duplicates.includes(item);
    const general = hasRuleForKind && !isDuplicate ? kind : columnPattern(resource);
    const rule = ruleOf(resource) ?? (general === undefined ? undefined : ruleOf(general));
    const factor = resource === 'load' ? cores : 1;
    if (rule?.limit === undefined || factor === undefined) return [];
    const { from, from_level, below } = rule.limit;
    // The threshold form must open the metric under the name that its settings use. The rule
    // `temperature` covers whichever sensor is hottest, so that name is used instead of the
    // sensor's. For the rule `iowait`, the name is that of the series, `cpu_iowait`.
    const isHottestSensorRule = rule.limit.resource === 'temperature';
    const metric = resource === 'iowait' ? series : isHottestSensorRule ? kind : resource;
    const thresholdAt = (value: number | undefined, isBelow: boolean) =>
      value === undefined ? [] : [{ value: value * factor, isBelow, metric, text: rule.text }];
    return [
      ...thresholdAt(from ?? (from_level && levelValues[from_level]), false),
      ...thresholdAt(below, true),
    ];
  });
}
