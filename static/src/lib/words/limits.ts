/** The words of limits and levels: their forms, and their section of the settings. */

import * as format from '../format';
import type { LimitReplay } from '../generated/LimitReplay';
import type { ThresholdTarget } from '../generated/ThresholdTarget';
import { isOn, numberOf, textOf } from '../limits/draft';
import { isPattern, type Scope } from '../limits/scope';
import { familyUnit } from '../metrics';
import type { Table } from '../settings/values';
import { hosts } from './common';
import { metricName } from './metrics';

export const SECTION = {
  heading: 'Limits and levels',
  limit: ['A limit raises an alert', 'when a metric stays beyond it for a while.'],
  level: [
    'A level only gives a colour',
    'to CPU, memory, swap and disks, at once: amber for Medium, red for High.',
  ],
  together:
    'So a host can be red without an alert. But an alert makes its host amber or red until it ends, unless it is only about the host’s clock or a restart.',
  precedence: 'A setting for one host wins over one for a label, and that over one for all hosts.',
  manual: 'More in the manual',
  rules: { heading: 'Limits', add: 'Add a limit' },
  levels: { heading: 'Levels', add: 'Add a level' },
  change: 'Change',
  remove: 'Remove',
} as const;

export const LIMIT = {
  heading: (metric: string) => (metric === '' ? 'New limit' : `Limit: ${metricTitle(metric)}`),
  metric: 'Metric',
  metricHint: 'A name such as cpu_steal, or a pattern such as container:*:memory.',
  noMetric: 'Write the name of a metric',
  automatic: 'automatic',
  noLimit: 'Write a value here or under “Alert below”, or turn the limit off',
  bareTime: (text: string) => `Write the time with its unit, such as ${text}m or ${text}s`,
  inForce: 'Now:',
  turnOn: 'Turn on',
  turnOff: 'Turn off',
  turnsOffNarrower:
    '“Turn off” also turns off the narrower limits, except those with enabled = true.',
  inherit: (text: string) => `Go back to: ${text}`,
  moveColour: (high: number, now: string) => `Also turn red from ${high}% (now from ${now})`,
} as const;

export const LEVEL = {
  heading: (metric: string) => (metric === '' ? 'New level' : `Level: ${metricTitle(metric)}`),
  metricHint: 'cpu, memory, swap, disk:* for each disk, or one disk such as disk:/var.',
  noLevel: 'Only cpu, memory, swap and disks have levels',
  medium: 'Amber from (%)',
  high: 'Red from (%)',
  noPercentage: 'Write a percentage from 0 to 100',
  order: 'Red begins at or above amber',
} as const;

export const SCOPE = {
  legend: 'For',
  hint: 'A host, or a label such as role=db. Leave it empty for all hosts.',
  matching: (count: number) => `${hosts(count)} now`,
  winners: (count: number) =>
    count === 1 ? 'A narrower setting still wins:' : 'Narrower settings still win:',
  more: (count: number) => `and ${format.count(count)} more`,
} as const;

const OF_PATTERN = new Map([
  ['disk:*', 'Each disk'],
  ['inodes:*', 'Inodes of each disk'],
  ['network:*', 'Traffic of each interface'],
  ['temperature', 'Hottest sensor'],
  ['load', 'Load per core'],
]);

/** `CPU`, `Each disk`, `Each container memory` */
export function metricTitle(metric: string): string {
  const [, kind, column] = /^(\w+):\*:(\w+)$/.exec(metric) ?? [];
  if (kind !== undefined) return metricName(`${kind}:\0:${column ?? ''}`).replace(' \0', ' (each)');
  return OF_PATTERN.get(metric) ?? (isPattern(metric) ? metric : metricName(metric));
}

export function scopeName(scope: Scope): string {
  if (scope.kind !== 'group') return scope.kind === 'all' ? 'all hosts' : scope.host;
  return [...scope.hosts, ...Object.entries(scope.labels).map((label) => label.join('='))].join(
    ', ',
  );
}

export const targetName = ({ metric, scope }: ThresholdTarget): string =>
  `${metricTitle(metric)}, ${scopeName(scope)}`;

/** Lists send their own units; these are those of the built-in limits. */
const UNITS = new Map([
  ['memory_used', '%'],
  ['temperature', '°C'],
]);

export const unitOf = (metric: string): string =>
  familyUnit(metric) ||
  (/^(container|gpu):/.test(metric) ? (UNITS.get(metric.split(':').at(-1) ?? '') ?? '') : '');

/** Sizes, times and traffic are typed with their unit. */
const EXAMPLES = new Map([
  ['B', '2GiB'],
  ['B/s', '100MB/s'],
  ['s', '90s'],
]);

export const withUnit = (label: string, unit: string): string =>
  unit === '' || EXAMPLES.has(unit) ? label : `${label} (${unit})`;

export function unitHint(unit: string): string | undefined {
  const example = EXAMPLES.get(unit);
  return example && `With a unit, such as ${example}.`;
}

function amountText(values: Table, key: string, unit: string): string {
  const text = textOf(values, key);
  const value = text.includes('%') ? undefined : numberOf(text);
  return value === undefined ? text : format.amount(value, unit);
}

/** `alert from 90% for 5m` */
export function limitText(values: Table, metric: string): string {
  if (!isOn(values)) return values.enabled === false ? 'turned off' : 'no limit';
  const sides = [
    ['from', 'raise'],
    ['below', 'raise_below'],
  ] as const;
  const bounds = sides
    .filter(([, key]) => key in values)
    .map(([word, key]) => `${word} ${amountText(values, key, unitOf(metric))}`);
  const hold = textOf(values, 'hold');
  return `alert ${bounds.join(' or ')} ${/^0\D*$/.test(hold) ? 'at once' : `for ${hold}`}`;
}

export const redFrom = (values: Table): string => amountText(values, 'high', '%');

/** `amber from 25%, red from 75%` */
export const levelText = (values: Table): string =>
  `amber from ${amountText(values, 'medium', '%')}, red from ${redFrom(values)}`;

/** The hosts that a count leaves out for their narrower limit. */
export interface LeftOutHosts {
  readonly hosts: readonly string[];
  /** Whether the count still includes something with a narrower limit: single items, or further hosts. */
  readonly isIncomplete: boolean;
}

const times = (count: number) => (count === 1 ? 'once' : `${format.count(count)} times`);

export const REPLAY = {
  counting: 'Counting the last week…',
  failed: (sentence: string) => `No count for the last week. ${sentence}`,
} as const;

const isWholeWeek = ({ covered_ms, from_ms, to_ms }: LimitReplay) =>
  covered_ms > 0.98 * (to_ms - from_ms);

/** The count, or why there is none. */
export function replayHeadline(
  replay: LimitReplay,
  hasLimit: boolean,
  leftOut: LeftOutHosts,
): string {
  const { alerts, hosts_with_data, misfits, lacks_history, raised_ms } = replay;
  if (replay.hosts === 0) {
    return REPLAY.failed(
      leftOut.hosts.length > 0 ? 'Each host has a narrower limit.' : 'No host matches now.',
    );
  }
  if (hosts_with_data === 0) {
    if (misfits > 0) return REPLAY.failed('The unit is missing, or does not fit this metric.');
    return REPLAY.failed(
      lacks_history ? 'History does not store this metric.' : 'History has no values of it.',
    );
  }
  if (!hasLimit) return 'Type a limit to see how often it would have fired.';
  const time = isWholeWeek(replay)
    ? 'the last week'
    : `${format.age(replay.covered_ms)} of history`;
  return alerts === 0
    ? `Would not have fired in ${time}.`
    : `Would have fired ${times(alerts)} in ${time}, for ${format.age(raised_ms)} in all.`;
}

/** What the count rests on. */
export function replayDetails(replay: LimitReplay, leftOut: LeftOutHosts): string {
  const { hosts_read, hosts_with_data, covered_ms, lowest, highest, unit, brief_peaks } = replay;
  if (hosts_with_data === 0) return '';
  const [most] = replay.most;
  return [
    most && hosts_with_data > 1 && `Most often on ${most.host} (${times(most.alerts)}).`,
    lowest !== undefined &&
      highest !== undefined &&
      `Values went from ${format.amount(lowest, unit)} to ${format.amount(highest, unit)}.`,
    brief_peaks > 0 && `It was exceeded ${times(brief_peaks)} too briefly for an alert.`,
    `${isWholeWeek(replay) ? 'All' : `Only ${format.age(covered_ms)}`} of the last week has values, on ${hosts(hosts_with_data)}.`,
    replay.is_coarse && 'The count is an estimate, as it rests partly on averages.',
    hosts_read < replay.hosts &&
      `Only ${format.count(hosts_read)} of ${hosts(replay.hosts)} were looked at.`,
    replay.truncated && 'Not all matching metrics were read.',
    leftOut.hosts.length > 0 && `Without ${hosts(leftOut.hosts.length)} with a narrower limit.`,
    leftOut.isIncomplete && 'The count includes some items or hosts that have a narrower limit.',
    replay.is_estimated && 'Based on today’s size of each host.',
    replay.misfits > 0 && 'Metrics in another unit are left out.',
  ]
    .filter(Boolean)
    .join(' ');
}
