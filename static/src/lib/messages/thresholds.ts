/** Defines the texts of thresholds and levels: their forms, and their section of the settings. */

import { hostTitle } from '../fleet/display-names.svelte';
import { labelText } from '../fleet/label';
import * as format from '../format';
import type {
  OfflineSettings,
  ThresholdReplay,
  EffectiveThreshold,
  ThresholdTarget,
} from '../generated';
import { familyUnit } from '../metrics';
import type { SettingsTable } from '../settings/values';
import type { ThresholdPart } from '../thresholds/api';
import { isOn, numberOf, textOf } from '../thresholds/draft';
import { isPattern, type Scope } from '../thresholds/target';
import { hosts } from './common';
import { metricName } from './metrics';

export const SECTION = {
  rules: {
    heading: 'Alert thresholds',
    help: 'A threshold for one host overrides one for a label, which overrides one for all hosts.',
    add: 'Add threshold',
    condition: 'Alert when',
  },
  levels: {
    heading: 'Usage levels',
    help: 'Levels describe the usage of CPU, memory, swap and disks as Low, Medium or High. They raise no alerts.',
    add: 'Add level',
    condition: 'Levels',
  },
  actions: 'Actions',
  edit: 'Edit',
  remove: 'Remove',
} as const;

export const THRESHOLD = {
  heading: (metric: string) =>
    metric === '' ? SECTION.rules.add : `Threshold: ${metricTitle(metric)}`,
  metric: 'Metric',
  disk: 'Disk',
  full: (percentage: number) => ` (${format.wholePercentage(percentage)} full)`,
  open: 'Set a threshold…',
  metricHint:
    'Type to search, for example “disk”. A * stands for any name, as in container:*:memory.',
  noMetric: 'Enter the name of a metric',
  automatic: 'automatic',
  noThreshold: 'Enter a value here or under “Alert below”, or turn the threshold off',
  bareTime: (text: string) => `Enter the duration with its unit, such as ${text}m or ${text}s`,
  current: 'Current setting:',
  turnOn: 'Turn on',
  turnOff: 'Turn off',
  turnsOffNarrower:
    '“Turn off” also turns off the more specific thresholds, unless they were turned on explicitly.',
  inherit: (text: string) => `Reset to: ${text}`,
  moveHigh: (high: number, now: string) =>
    `Also show usage as High from ${high}% instead of ${now}`,
} as const;

export const LEVEL = {
  heading: (metric: string) =>
    metric === '' ? SECTION.levels.add : `Levels: ${metricTitle(metric)}`,
  metricHint: 'cpu, memory, swap, disk:* for each disk, or one disk such as disk:/var.',
  noLevel: 'Only CPU, memory, swap and disks have levels',
  medium: 'Medium from (%)',
  high: 'High from (%)',
  noPercentage: 'Enter a percentage from 0 to 100',
  order: 'High cannot start below Medium',
} as const;

export const OFFLINE = {
  section: {
    heading: 'Offline alerts',
    help: 'How long a host may be offline before it raises an alert.',
  },
  add: 'Add exception',
  open: 'Offline alert…',
  all: 'All hosts',
  heading: (host: string | undefined) =>
    host === '' ? 'Offline alert for one host' : `Offline alert: ${host ?? 'all hosts'}`,
  host: 'Host',
  unknownHost: 'No host has this name',
  disabled: 'The rules file turns this alert off.',
  oftenOff: 'This host is often switched off',
  allOftenOff: 'All hosts are often switched off',
  oftenOffHint: 'For laptops and desktops. No offline alert is raised, and an open one ends.',
  delay: { label: 'Alert after', hint: 'Such as 5 min. Ten samples must also be missing.' },
  shutdown_delay: { label: 'After a shutdown', hint: 'Leave time for a reboot.' },
} as const;

export function offlineText(offline: OfflineSettings): string {
  if (offline.is_often_off) return 'Often switched off: no offline alert';
  const parts = [
    offline.is_enabled && `at least ${format.typedDuration(offline.delay)} after the last sample`,
    offline.is_enabled_for_shutdown &&
      `${format.typedDuration(offline.shutdown_delay)} after a shutdown`,
  ].filter(Boolean);
  return parts.length > 0 ? `Alerts ${parts.join(', or ')}` : 'Turned off';
}

export const SCOPE = {
  legend: 'Applies to',
  hint: 'A host, a pattern such as web-*, or a label such as role=db.',
  matching: (count: number) => `Matches ${hosts(count)} now.`,
  winners: 'Overridden by more specific settings',
  more: (count: number) => `and ${format.count(count)} more`,
} as const;

const PATTERN_NAMES = new Map([
  ['disk:*', 'Each disk'],
  ['inodes:*', 'Inodes of each disk'],
  ['network:*', 'Traffic of each interface'],
  ['temperature', 'Hottest sensor'],
  ['load', 'Load per core'],
]);

/** `CPU`, `Each disk`, `Container memory` */
export function metricTitle(metric: string): string {
  const [, kind, column] = /^(\w+):\*:(\w+)$/.exec(metric) ?? [];
  // `metricName` needs an item's name, so pass a placeholder and remove it from the result.
  if (kind !== undefined) return metricName(`${kind}:\0:${column ?? ''}`).replace(' \0', '');
  return PATTERN_NAMES.get(metric) ?? (isPattern(metric) ? metric : metricName(metric));
}

export function scopeName(scope: Scope): string {
  if (scope.kind !== 'group') return scope.kind === 'all' ? 'all hosts' : hostTitle(scope.host);
  const labels = Object.entries(scope.labels).map(([name, value]) => labelText(name, value));
  return [...scope.hosts, ...labels].join(', ');
}

export const onScope = (scope: Scope): string => `on ${scopeName(scope)}`;

export const targetName = ({ metric, scope }: ThresholdTarget): string =>
  `${metricTitle(metric)} ${onScope(scope)}`;

/**
 * The units of the container and GPU metrics that have built-in thresholds. The units of other item
 * metrics are not known here, because the hosts send them with the values.
 */
const UNITS = new Map([
  ['memory_used', '%'],
  ['temperature', '°C'],
]);

export const unitOf = (metric: string): string =>
  familyUnit(metric) ||
  (/^(container|gpu):/.test(metric) ? (UNITS.get(metric.split(':').at(-1) ?? '') ?? '') : '');

/** An example for each unit that the user must type with the value: sizes, rates and times. */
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

function amountText(values: SettingsTable, key: string, unit: string): string {
  const text = textOf(values, key);
  const value = text.includes('%') ? undefined : numberOf(text);
  return value === undefined ? text : format.amount(value, unit);
}

/** `at or above 90% for 5 min` */
export function thresholdText(values: SettingsTable, metric: string): string {
  if (!isOn(values)) return values.enabled === false ? 'turned off' : 'no threshold';
  const sides = [
    ['at or above', 'raise'],
    ['below', 'raise_below'],
  ] as const;
  const bounds = sides
    .filter(([, key]) => key in values)
    .map(([word, key]) => `${word} ${amountText(values, key, unitOf(metric))}`);
  const hold = textOf(values, 'hold');
  return bounds.join(' or ') + (/^0\D*$/.test(hold) ? '' : ` for ${format.typedDuration(hold)}`);
}

export const highFrom = (values: SettingsTable): string => amountText(values, 'high', '%');

/** Describes a threshold, or levels as in `Medium from 25%, High from 75%`. */
export const entryText = (topic: ThresholdPart, { values, target }: EffectiveThreshold): string =>
  topic === 'rules'
    ? thresholdText(values, target.metric)
    : `Medium from ${amountText(values, 'medium', '%')}, High from ${highFrom(values)}`;

/** The hosts that a threshold's preview leaves out, because they have a more specific threshold. */
export interface LeftOutHosts {
  readonly hosts: readonly string[];
  /** Whether the preview still counts some items or hosts that have a more specific threshold. */
  readonly isIncomplete: boolean;
}

const times = (count: number) => (count === 1 ? 'once' : `${format.count(count)} times`);

export const REPLAY = {
  counting: 'Checking the last week…',
  failed: (message: string) => `No preview for the last week. ${message}`,
} as const;

const isWholeWeek = ({ covered_ms, from_ms, to_ms }: ThresholdReplay) =>
  covered_ms > 0.98 * (to_ms - from_ms);

/** Says how often a threshold would have fired, or why there is no preview. */
export function replayHeadline(
  replay: ThresholdReplay,
  hasThreshold: boolean,
  leftOut: LeftOutHosts,
): string {
  const { alerts, hosts_with_data, misfits, lacks_history, raised_ms } = replay;
  if (replay.hosts === 0) {
    return REPLAY.failed(
      leftOut.hosts.length > 0
        ? 'Every host has a more specific threshold.'
        : 'No host matches now.',
    );
  }
  if (hosts_with_data === 0) {
    if (misfits > 0) return REPLAY.failed('The unit is missing, or does not fit this metric.');
    return REPLAY.failed(
      lacks_history
        ? 'History does not store this metric.'
        : 'History has no values for this metric.',
    );
  }
  if (!hasThreshold) return 'Enter a threshold to see how often it would have fired.';
  const time = isWholeWeek(replay)
    ? 'the last week'
    : `${format.age(replay.covered_ms)} of history`;
  return alerts === 0
    ? `Would not have fired in ${time}.`
    : `Would have fired ${times(alerts)} in ${time}, for ${format.age(raised_ms)} in total.`;
}

/** Explains which data the preview is based on. */
export function replayDetails(replay: ThresholdReplay, leftOut: LeftOutHosts): string {
  const { hosts_read, hosts_with_data, lowest, highest, unit, brief_peaks } = replay;
  if (hosts_with_data === 0) return '';
  const [max] = replay.most;
  return [
    max && hosts_with_data > 1 && `Most often on ${hostTitle(max.host)} (${times(max.alerts)}).`,
    lowest !== undefined &&
      highest !== undefined &&
      `Values ranged from ${[lowest, highest].map(format.alike([lowest, highest], unit)).join(' to ')}.`,
    brief_peaks > 0 && `It was exceeded ${times(brief_peaks)} too briefly for an alert.`,
    `Based on ${hosts(hosts_with_data)}.`,
    replay.is_coarse && 'The count is an estimate, as it is partly based on averages.',
    hosts_read < replay.hosts &&
      `Only ${format.count(hosts_read)} of ${hosts(replay.hosts)} were evaluated.`,
    replay.truncated && 'Not all matching metrics were read.',
    leftOut.hosts.length > 0 &&
      `Excludes ${hosts(leftOut.hosts.length)} with a more specific threshold.`,
    leftOut.isIncomplete &&
      'The count includes some metrics or hosts with a more specific threshold.',
    replay.is_estimated && 'Assumes today’s size of each host.',
    replay.misfits > 0 && 'Metrics in another unit are left out.',
  ]
    .filter(Boolean)
    .join(' ');
}
