/** Converts a host's alert rules to threshold lines in its charts. Pure. */

import { resourcesFor, shows } from '../alerts/series';
import type { ResourceThresholds, RuleText } from '../generated';
import { columnPattern, readMetric } from '../metrics';
import { resourcesOf, type Chart } from './charts';
import type { Summary } from './chart-data';

/** The rules of a host, and what is needed to turn them into values. */
export interface ActiveRules {
  readonly rules: readonly RuleText[];
  /** The values at which levels begin, for rules that name a level instead of a value. */
  readonly levelThresholds: readonly ResourceThresholds[];
  /** The number of cores. A load threshold is per core. */
  readonly cores: number | undefined;
  /** Interfaces to which the rule for all interfaces does not apply. */
  readonly duplicates: readonly string[];
}

/** A horizontal line across a chart. */
export interface ThresholdLine {
  /** In the unit of the chart. */
  readonly value: number;
  readonly isBelow: boolean;
  /** The names of the chart's lines that it applies to; empty when it applies to all. */
  readonly names: readonly string[];
  /** The indices of the chart's lines that it applies to, even when it applies to all. */
  readonly lines: readonly number[];
  /** The metric to open in the threshold form: that of the first of these lines. */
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

/** The distinct thresholds of a chart's lines. A sum has none, because rules evaluate its parts. */
export function thresholdLines(chart: Chart, activeRules: ActiveRules): ThresholdLine[] {
  const thresholds: (ThresholdLine & { names: string[]; lines: number[] })[] = [];
  for (const [line, { name, parts }] of chart.lines.entries()) {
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
  return thresholds.map((one) =>
    one.names.length < chart.lines.length ? one : { ...one, names: [] },
  );
}

/**
 * Whether to draw a threshold across the whole chart. That would mislead if an unrelated line comes
 * closer to it than the lines that it applies to.
 */
export function isAcross(
  threshold: ThresholdLine,
  summaries: readonly (Summary | null)[],
): boolean {
  const extremeOf = (isCovered: boolean) =>
    Math.max(
      ...summaries.map((summary, line) => {
        if (summary === null || threshold.lines.includes(line) !== isCovered) return -Infinity;
        return threshold.isBelow ? -summary.minimum : summary.maximum;
      }),
    );
  return extremeOf(true) >= extremeOf(false);
}

function thresholdsOf(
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
