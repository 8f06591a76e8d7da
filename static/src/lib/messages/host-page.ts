/** Defines the texts of a host's page. */

import type { Chart, ChartNames } from '../charts/charts';
import type { HistoryErrorKind } from '../charts/history';
import type { Length } from '../charts/range';
import type { ThresholdLine } from '../charts/thresholds';
import { formatAxisValue, symbolOf } from '../charts/units';
import * as format from '../format';
import type {
  BlockDevice,
  DiskForecast,
  HostRules,
  Inodes,
  Memory,
  RuleThreshold,
  UnreadableSource,
} from '../generated';
import type { HostTab } from '../host-page/tabs';
import { moment, resourceName } from './alerts';
import { withoutStop } from './common';

export const LABEL = 'Label';
export const HOST_NAME = 'Host name';

export const DOCKER_DESKTOP =
  'This host is Docker Desktop’s Linux VM. Its CPU, memory and disks are the VM’s, not your computer’s.';
export const BACK = { hosts: 'Back to hosts', alerts: 'Back to alerts' } as const;

/** Follows the level: `Low usage`. */
export const USAGE = 'usage';

/** This page's entries in the actions menu. */
export const MENU = {
  rules: 'View thresholds',
  pastAlerts: 'Alert history',
  allMetrics: 'all metrics',
  print: 'Print',
} as const;

export const optionsOf = (what: string) => `Options for ${what}`;

export const LOADING_HOST = (host: string) => ({ heading: `Loading ${host}…`, text: '' });

export const NO_SERVER = 'The host will appear here as soon as the server responds.';

export const UNKNOWN_HOST = (host: string) => ({
  heading: `There is no host named ${host}`,
  text: 'The server has no live data or history for it. Check the name, and make sure that its tracker is running.',
  action: 'Show all hosts',
});

export const NO_SAMPLE_SINCE_START =
  'This host has not reported since the server started. The charts show its history.';

export const RANGES = 'Quick ranges';

export const timeRange = (current: string) => `Time range: ${current}`;

export const LENGTH_NAMES: Readonly<Record<Length, { short: string; long: string }>> = {
  '5m': { short: '5 min', long: 'Last 5 minutes' },
  '15m': { short: '15 min', long: 'Last 15 minutes' },
  '1h': { short: '1 h', long: 'Last hour' },
  '6h': { short: '6 h', long: 'Last 6 hours' },
  '24h': { short: '24 h', long: 'Last 24 hours' },
  '7d': { short: '7 d', long: 'Last 7 days' },
  '30d': { short: '30 d', long: 'Last 30 days' },
  '1y': { short: '1 y', long: 'Last year' },
  '2y': { short: '2 y', long: 'Last 2 years' },
};

export const ZOOM = {
  group: 'Zoom and pan',
  in: 'Zoom in',
  out: 'Zoom out',
  earlier: 'Earlier',
  later: 'Later',
  reset: 'Reset zoom',
  resetLong: 'Back to the range before zooming (Escape)',
};

export const GROWING = 'Since first sample';

export const FREE_RANGE = {
  from: 'From',
  to: 'To',
  show: 'Apply range',
  reversed: 'The start must be before the end.',
};

export const TABS_LABEL = 'Sections of this host';
export const METRICS = 'Metrics';
export const TAB_NAMES: Readonly<Record<HostTab, string>> = {
  overview: 'Overview',
  cpu: 'CPU and memory',
  disks: 'Disks',
  network: 'Network',
  lists: 'Inventory',
  other: 'Other',
  uptime: 'Uptime',
  system: 'System',
  rules: 'Thresholds',
  all: 'Full report',
};

export const CHARTS = 'Charts';
export const NOW = 'Now';
export const LAST_KNOWN_VALUES = 'Last known metrics';

export const DETAILS = 'Details';
export const LAST_KNOWN_DETAILS = 'Last known details';

export const unreadable = ({ problem, remedy }: UnreadableSource) =>
  `On this host, ${problem}. To fix it, ${remedy}.`;

export const GAUGES = {
  cpu: 'CPU',
  cores: (cores: number | undefined) => (cores ? `${cores} ${cores === 1 ? 'core' : 'cores'}` : ''),
  memory: 'Memory',
  swap: 'Swap',
  disk: (mountPoint: string) => `Disk ${mountPoint}`,
  inodesNote: 'of inodes used',
  load: 'Load',
  earlierLoad: (fifteen: number) => `15 min: ${format.load(fifteen)}`,
  sharedLoad: 'may include other guests',
  temperature: 'Temperature',
  network: 'Network in',
  transmitted: (rate: string) => `${rate} out`,
  levelFrom: (level: string, from: number) =>
    `${level} usage starts at ${format.amount(from, '%')}`,
  alert: 'Has an alert',
};

export const fullIn = ({ full_in, full_in_ms }: DiskForecast) =>
  full_in_ms === 0 ? 'Full now' : `Full in ${full_in} at its recent rate`;

export const firstFull = ({ mount_point, full_in, full_in_ms }: DiskForecast) =>
  full_in_ms === 0
    ? `Disk ${mount_point} is full.`
    : `Disk ${mount_point} will be full in ${full_in} at its recent rate.`;

/** A host's uptime, rounded down to two units: `Up 12 d 3 h`, `Up 3 h 20 min`. */
export function upFor(seconds: number): string {
  const unit = seconds >= 86_400 ? 3_600 : seconds >= 60 ? 60 : 1;
  return `Up ${describeDuration(Math.floor(seconds / unit) * unit * 1_000)}`;
}

export const CHART_HELP =
  'Click to see what was running, drag to zoom, double-click to reset. Keys: ← → move the cursor, Enter pins it, + − zoom, Shift ← → pan, Escape resets.';
export const TOUCH_HELP =
  'Tap a chart or slide along it to see the values and processes at that time.';

/** The heading of one of several charts of a kind. */
const inParts = (heading: string) => (part: number, parts: number) =>
  parts > 1 ? `${heading}, ${part} of ${parts}` : heading;

export const CHART_NAMES: ChartNames = {
  cpu: 'CPU',
  cpuModes: 'CPU time',
  user: 'User',
  system: 'System',
  iowait: 'I/O wait',
  steal: 'Steal',
  memoryAndSwap: 'Memory and swap',
  memory: 'Memory',
  swap: 'Swap',
  memoryParts: 'Memory breakdown',
  used: 'Used',
  cached: 'Cached',
  free: 'Free',
  load: 'Load average',
  network: 'Network',
  networkOf: (interfaceName) => `Network ${interfaceName}`,
  received: 'In',
  transmitted: 'Out',
  diskTraffic: 'Disk I/O',
  diskOperations: 'Disk operations',
  read: 'Read',
  written: 'Write',
  busy: inParts('Disk utilization'),
  disks: inParts('Disk usage'),
  inodes: inParts('Inodes'),
  temperatures: inParts('Temperatures'),
};

export const METRIC = {
  name: 'Metric name:',
  compare: 'Compare hosts',
} as const;

export const EACH_INTERFACE = (count: number) => `Traffic by interface (${format.count(count)})`;

export const SUMMARY = {
  caption: (heading: string) => `${heading}: statistics for this time range`,
  line: 'Series',
  latest: 'Latest',
  cursor: 'At cursor',
  minimum: 'Min',
  average: 'Avg',
  maximum: 'Max',
  show: 'Show statistics',
  hide: 'Hide statistics',
  sumNote:
    'For several interfaces, Min and Max are conservative estimates. Metrics > Network has exact values for each interface.',
};

/** What screen readers announce for the chart's cursor while it is not set. */
export const NO_POINT = 'no point selected';
export const chartCursor = (heading: string) => `${heading}, chart cursor`;

export const NOTHING_IN_RANGE = 'No data in this range.';
export const LOADING = 'Loading…';
export const DRAWING_FAILED = 'The charts could not be loaded. Reload the page.';
export const TRY_AGAIN = 'Try again';

/** Explains a threshold in a chart: `Alert at 90%`, `Swap: alert at 80%`. */
export function thresholdLine(
  chart: Chart,
  { value, isBelow, names }: ThresholdLine,
  cores: number | undefined,
): string {
  const subject = names.length === 0 ? 'Alert' : `${names.join(', ')}: alert`;
  const perCore =
    chart.unit === 'load' && cores ? ` (${format.amount(value / cores)} per core)` : '';
  return `${subject} ${isBelow ? 'below' : 'at'} ${format.amount(value, symbolOf(chart))}${perCore}`;
}

export const THRESHOLDS = {
  /** `Threshold 90%`, `Swap threshold 80%` */
  label: (chart: Chart, { value, names }: ThresholdLine) =>
    `${names.length === 1 ? `${names.join()} threshold` : 'Threshold'} ${formatAxisValue(chart, value)}`,
  change: 'Edit threshold…',
  set: 'Add threshold…',
  highLevel: (high: number) =>
    `Usage counts as High from ${format.amount(high, '%')}, which raises no alert.`,
} as const;

export const USUAL = 'Usual range';

/** Explains the band of a chart; with several lines, `line` is the one it belongs to. */
export function usualBand(line?: string): string {
  const of = line === undefined ? '' : ` of ${line.toLowerCase()}`;
  return `The hatched band is the usual range${of} at each time of day, from the hourly averages of the last 4 weeks.`;
}

/** How much time each point of a chart covers. */
export function resolution(stepMs: number, isRaw: boolean, isStack: boolean): string {
  if (isRaw) return 'Every sample is shown.';
  const width = describeDuration(stepMs);
  const peaks = isStack
    ? 'A line above the areas shows the peak of a single series.'
    : 'The band shows the minimum and maximum.';
  return `Each point is the average over ${width}. ${peaks}`;
}

/** An exact duration: `10 s`, `5 min`, `1 h 30 min`. */
export function describeDuration(milliseconds: number): string {
  const seconds = milliseconds / 1_000;
  if (seconds < 60) return `${Number(format.number(seconds, 2))}\u00a0s`;
  const parts: [number, string][] = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3_600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'min'],
    [Math.round(seconds % 60), 's'],
  ];
  return parts
    .filter(([amount]) => amount > 0)
    .map(([amount, unit]) => `${amount}\u00a0${unit}`)
    .join(' ');
}

/** Why the charts have no history. */
export function describeHistoryError(
  kind: HistoryErrorKind,
  reason: string,
  isLive: boolean,
): string {
  const live = isLive ? ' Live data is still shown.' : '';
  switch (kind) {
    case 'off':
      return 'History is off on this server. The charts show only samples that arrive while the dashboard is open.';
    case 'unknown':
      return `This host has no history yet.${live}`;
    case 'busy':
      return `The server is busy with other history requests. Retrying…${live}`;
    case 'unreachable':
      return `History is unreachable. Retrying…${live}`;
    case 'failed':
      return `History could not be loaded: ${withoutStop(reason)}.${live}`;
  }
}

export function historyLagging(reason: string): string {
  return `History is behind (${withoutStop(reason)}). The charts may have gaps until it catches up. Live data is still shown.`;
}

export function ago(ageMs: number): string {
  return `${format.age(ageMs)} ago`;
}

/** `0.4 s ahead of the hub`. A difference too small to notice counts as none. */
export function clockOffset(offsetMs: number): string {
  const size = Math.abs(offsetMs);
  if (size < 50) return 'in sync with the hub';
  return `${format.age(size)} ${offsetMs > 0 ? 'ahead of' : 'behind'} the hub`;
}

/** A larger clock offset is highlighted, because alerts and charts follow the host's clock. */
export const CLOCK_TOLERANCE_MS = 2_000;

export function samples(count: number): string {
  return `${format.count(count)} ${count === 1 ? 'sample' : 'samples'}`;
}

export const PANELS = {
  cores: 'CPU per core',
  core: (index: number) => `Core ${index}`,
  processes: 'Top processes',
  lastProcesses: 'Last known processes',
  pastProcesses: 'Click a chart to see what was running at that time.',
  process: 'Process',
  pid: 'PID',
  cpu: 'CPU',
  memory: 'Memory',
  memoryAndSwap: 'Memory and swap',
  swap: 'Swap',
  disks: 'Disks',
  networks: 'Network',
  interfaceName: 'Interface',
  received: 'In',
  transmitted: 'Out',
  temperatures: 'Temperatures',
  sensor: 'Sensor',
  celsius: 'Now',
  blockDevices: 'Disk activity',
  busy: 'busy',
  tableOf: (heading: string) => `the ${heading.toLowerCase()} table`,
  customMetrics: 'Custom metrics',
  customMetric: 'Metric',
  value: 'Value',
  measured: 'Measured',
  system: 'System',
  tracking: 'Tracker',
  onlyCpu:
    'This host reports only CPU usage. Install resources-tracker to see memory, disks, network and more.',
  onlyLevel: 'This host reports only its CPU level, without a percentage.',
};

export const RULES = {
  rules: 'When alerts are raised',
  notifications: 'Who is notified',
  nobody: 'Nobody, because no notification channel is set up. Alerts appear only on the dashboard.',
  unreported:
    'This host’s thresholds are not known yet. They will appear once alerting is on and the host has sent a sample.',
  failed: (message: string | undefined) =>
    `The thresholds could not be loaded: ${withoutStop(message ?? 'the server cannot be reached')}. Retrying…`,
  reported: 'Last reported:',
  settings: 'Edit thresholds in Settings',
};

/** The thresholds that the summary of the rules names, with their units. */
const SUMMARISED: Readonly<Partial<Record<string, readonly [name: string, unit: string]>>> = {
  cpu: ['CPU', '%'],
  memory: ['memory', '%'],
  swap: ['swap', '%'],
  disk: ['a disk', '%'],
  load: ['load', 'per core'],
  temperature: ['temperature', '°C'],
};

function summarisedThreshold({ resource, from, from_level }: RuleThreshold): string[] {
  const [name, unit] = SUMMARISED[resource] ?? [];
  const value =
    from === undefined
      ? from_level && `${from_level.toLowerCase()} usage`
      : format.amount(from, unit);
  return name === undefined || value === undefined ? [] : [`${name} at ${value}`];
}

/** `alerts for CPU at 90%, memory at 90%. Nobody is notified.` */
export function rulesSummary({ rules, notifications, paused, timestamp_ms }: HostRules): string {
  if (timestamp_ms === undefined) return 'none reported yet.';
  if (paused) return 'none, as this host is paused.';
  const thresholds = rules.flatMap(({ limit: threshold }) =>
    threshold ? summarisedThreshold(threshold) : [],
  );
  const alerts =
    thresholds.length === 0
      ? 'no threshold for CPU, memory or disks'
      : `alerts for ${thresholds.join(', ')}`;
  return `${alerts}.${notifications.length === 0 ? ' Nobody is notified.' : ''}`;
}

/** The memory that is not in use: `cached 7.5 GiB · free 2.0 GiB`. */
export function memoryParts({ cached_bytes, free_bytes }: Memory): string {
  const parts = [
    cached_bytes === undefined ? [] : [`cached ${format.bytes(cached_bytes)}`],
    free_bytes === undefined ? [] : [`free ${format.bytes(free_bytes)}`],
  ];
  return parts.flat().join(' · ');
}

/** `6% of 6,553,600 inodes` */
export function inodes({ used, total }: Inodes): string {
  const percentage = total > 0 ? (used / total) * 100 : NaN;
  return `${format.wholePercentage(percentage)} of ${format.count(total)} inodes`;
}

/** `read 197 kB/s (12.0/s) · write 1.4 MB/s (85.5/s)` */
export function diskTraffic(device: BlockDevice): string {
  const both = (bytes: number, count: number) =>
    `${format.rate(bytes)} (${format.perSecond(count)})`;
  const reads = both(device.read_bytes_per_second, device.reads_per_second);
  const writes = both(device.written_bytes_per_second, device.writes_per_second);
  return `read ${reads} · write ${writes}`;
}

export const PAST = {
  heading: (atMs: number) => `Processes at ${SHORT_TIME.format(atMs)}`,
  ofAlert: 'Processes during the alert',
  cpu: (percentage: number) => `CPU was at ${format.wholePercentage(percentage)}`,
  during: 'During the alert',
  before: 'From before the alert started',
  after: 'From after the alert ended',
  recorded: 'Only the top processes that were recorded with the alert are available.',
  atPeak: 'Show processes at the peak',
  processes: 'the processes at that time',
  unpin: 'Back to now',
  none: 'No processes are stored for this time. By default, they are kept for 14 days.',
  noneOfAlert:
    'No processes were found for the time of this alert. By default, one sample in every five minutes is kept for 14 days.',
  offline: 'No processes are stored for the time when the host was offline.',
  off: 'History is off, so no processes are stored for this time.',
  failed: (message: string | undefined) =>
    `The processes could not be loaded: ${withoutStop(message ?? 'the server cannot be reached')}.`,
};

export const TIME_FIELD = {
  label: 'Show processes at',
  example: '03:00 or 2h ago',
  go: 'Go',
  future: (text: string) => `${text} is in the future. Enter an earlier time.`,
};

export const FACTS = {
  os: 'Operating system',
  kernel: 'Kernel',
  cpuModel: 'CPU',
  cores: 'Cores',
  trackerVersion: 'Tracker version',
  booted: 'Last boot',
  memory: 'Memory',
  noSystem: 'Not received yet. The tracker sends it about once a minute.',
  sampled: 'Last sample',
  received: 'Received',
  interval: 'Sample interval',
  sendPeriod: 'Send interval',
  clock: 'Clock',
  late: 'Late samples',
  dropped: 'Dropped samples',
  run: 'Run ID',
  sequence: 'Sequence',
};

/** The time and values at the cursor, for screen readers. */
export function cursorAt(instantMs: number, values: readonly string[]): string {
  return [format.localTime(instantMs), ...values].join(', ');
}

export function printedAt(instantMs: number): string {
  return `Printed ${format.localTime(instantMs)} (${format.utcTime(instantMs)})`;
}

/** The range of the charts: `20 Nov 2026, 18:20:11 – 20 Nov 2026, 19:20:11`. */
export function span(fromMs: number, toMs: number): string {
  return `${format.localTime(fromMs)} – ${format.localTime(toMs)}`;
}

const SHORT_TIME = new Intl.DateTimeFormat(undefined, { ...format.DAY, ...format.CLOCK });

/** `20 Nov, 18:20 – 19:20` */
export const shortSpan = (fromMs: number, toMs: number) => SHORT_TIME.formatRange(fromMs, toMs);

export function spanUtc(fromMs: number, toMs: number): string {
  return `${format.utcTime(fromMs)} – ${format.utcTime(toMs)}`;
}

export function pendingAlert(resource: string, dueMs: number, nowMs: number): string {
  const beyond = `${resourceName(resource)} has crossed its threshold.`;
  const when = dueMs > nowMs ? ` in ${format.age(dueMs - nowMs)}, at ${moment(dueMs, nowMs)}` : '';
  return `${beyond} If that lasts, an alert follows${when}.`;
}
