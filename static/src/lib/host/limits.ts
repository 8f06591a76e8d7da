/** Where the rules of a host raise alerts, as lines in its charts. Pure. */

import { resourcesFor, shows } from '../alerts/series';
import type { ResourceThresholds } from '../generated/ResourceThresholds';
import type { RuleText } from '../generated/RuleText';
import { columnPattern, readMetric } from '../metrics';
import { resourcesOf, type Chart } from './charts';

/** The rules of a host, and what is needed to turn them into values. */
export interface RulesInForce {
  readonly rules: readonly RuleText[];
  /** For rules that name a level. */
  readonly thresholds: readonly ResourceThresholds[];
  /** A limit on load counts per core. */
  readonly cores: number | undefined;
  /** Interfaces to which the rule for all interfaces does not apply. */
  readonly duplicates: readonly string[];
}

/** A horizontal line across a chart. */
export interface LimitLine {
  /** In the unit of the chart. */
  readonly value: number;
  readonly isBelow: boolean;
  /** The lines of the chart that it is for; empty when it is for all. */
  readonly names: readonly string[];
  /** The rule in words. */
  readonly text: string;
}

/** The first chart that shows the resource of an alert, such as `disk:/var` or `temperature`. */
export function chartOfResource(charts: readonly Chart[], resource: string): Chart | undefined {
  // An address may name only the kind, such as `disk`.
  const fits = (series: string) => shows(series, resource) || readMetric(series).kind === resource;
  return charts.find((chart) => resourcesOf(chart).some(fits));
}

/** The limits of a chart's lines, each once. A sum has none: rules judge its parts. */
export function limitLines(chart: Chart, inForce: RulesInForce): LimitLine[] {
  const limits: (LimitLine & { names: string[] })[] = [];
  for (const { name, parts } of chart.lines) {
    for (const limit of parts.length === 1 ? limitsOf(parts[0] ?? '', inForce) : []) {
      const same = limits.find((one) => one.value === limit.value && one.isBelow === limit.isBelow);
      if (same === undefined) limits.push({ ...limit, names: [name] });
      else if (!same.names.includes(name)) same.names.push(name);
    }
  }
  return limits.map((one) => (one.names.length < chart.lines.length ? one : { ...one, names: [] }));
}

function limitsOf(
  series: string,
  { rules, thresholds, cores, duplicates }: RulesInForce,
): Omit<LimitLine, 'names'>[] {
  const levels = thresholds.find((one) => one.resource === series);
  const ofLevel = { LOW: 0, MEDIUM: levels?.medium, HIGH: levels?.high };
  const ruleOf = (name: string) => rules.find(({ limit }) => limit?.resource === name);
  return resourcesFor(series).flatMap((resource) => {
    const { kind, item = '', column, family } = readMetric(resource);
    // The rule of a kind, such as `disk`, is for each item without a rule of its own.
    const isOfKind = family !== undefined && column === undefined;
    const isDuplicate = kind === 'network' && duplicates.includes(item);
    const general = isOfKind && !isDuplicate ? kind : columnPattern(resource);
    const rule = ruleOf(resource) ?? (general === undefined ? undefined : ruleOf(general));
    const factor = resource === 'load' ? cores : 1;
    if (rule?.limit === undefined || factor === undefined) return [];
    const { from, from_level, below } = rule.limit;
    const line = (value: number | undefined, isBelow: boolean) =>
      value === undefined ? [] : [{ value: value * factor, isBelow, text: rule.text }];
    return [...line(from ?? (from_level && ofLevel[from_level]), false), ...line(below, true)];
  });
}
