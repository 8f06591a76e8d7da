/**
 * Decides which charts a host has, and which lines each of them shows. The functions have no side
 * effects.
 */

import { familyUnit, hasHistory, isOfList, isSparse } from '../metrics';

/** How a chart scales and formats its values. `plain` scales to the values, and suits any unit. */
export type Unit = 'percentage' | 'load' | 'rate' | 'operations' | 'celsius' | 'plain';

const UNITS = new Map<string, Unit>([
  ['%', 'percentage'],
  ['B/s', 'rate'],
  ['/s', 'operations'],
  ['°C', 'celsius'],
]);

/**
 * Chooses the scale for a series whose unit is `symbol`. The series of items (such as containers)
 * and of custom metrics are always `plain`, because they may be negative or above 100 %.
 */
export function drawnAs(series: string, symbol = familyUnit(series)): Unit {
  return isSparse(series) ? 'plain' : (UNITS.get(symbol) ?? 'plain');
}

/** The tab that a chart belongs to. */
export type ChartTopic = 'cpu' | 'disks' | 'network' | 'lists' | 'other';

export interface Line {
  readonly name: string;
  /** The resources whose sum the line shows; usually just one. */
  readonly parts: readonly string[];
  /** Whether it stands for all items of a stack that have no line of their own. */
  readonly isOthers?: boolean;
}

/**
 * A stacked chart. It shows one metric of a list of items, such as the CPU of all containers, with
 * an area for each item.
 */
export interface Stack {
  /** Such as `container:*:cpu`. */
  readonly pattern: string;
  /** The host metric that the items are shares of, such as `cpu`. */
  readonly partOf: string;
}

export interface Chart {
  readonly id: string;
  readonly heading: string;
  readonly topic: ChartTopic;
  readonly unit: Unit;
  /** The unit of a plain chart, if it is short enough to follow each value. */
  readonly symbol?: string;
  /** Whether the axis of low percentages ends below 100. A capacity, such as memory, never does. */
  readonly fitsAxis?: boolean;
  readonly lines: readonly Line[];
  /** Set for a stacked chart. Its `lines` stay empty until the values in the range are known. */
  readonly stack?: Stack;
}

/** The names of charts and lines. */
export interface ChartNames {
  readonly cpu: string;
  readonly cpuModes: string;
  readonly user: string;
  readonly system: string;
  readonly iowait: string;
  readonly steal: string;
  readonly memoryAndSwap: string;
  readonly memory: string;
  readonly swap: string;
  readonly memoryParts: string;
  readonly used: string;
  readonly cached: string;
  readonly free: string;
  readonly load: string;
  readonly network: string;
  readonly networkOf: (interfaceName: string) => string;
  readonly received: string;
  readonly transmitted: string;
  readonly diskTraffic: string;
  readonly diskOperations: string;
  readonly read: string;
  readonly written: string;
  readonly busy: (part: number, parts: number) => string;
  readonly disks: (part: number, parts: number) => string;
  readonly inodes: (part: number, parts: number) => string;
  readonly temperatures: (part: number, parts: number) => string;
}

/** The maximum number of lines in one chart. More could not be told apart. */
export const MAX_LINES = 6;

/** The id of the chart of used, cached and free memory. */
export const MEMORY_PARTS = 'memory-parts';

/**
 * The charts of a host that has these series. The network chart leaves out the `duplicates`:
 * interfaces whose traffic is also counted by another interface.
 */
export function chartsOf(
  series: readonly string[],
  names: ChartNames,
  duplicates: readonly string[] = [],
): Chart[] {
  const available = new Set(series);
  const only = (resource: string, name: string): Line[] =>
    available.has(resource) ? [{ name, parts: [resource] }] : [];
  const chart = (id: string, topic: ChartTopic, heading: string, ...lines: Line[]): Chart => {
    const unit = id === 'load' ? 'load' : drawnAs(lines[0]?.parts[0] ?? '');
    return { id, topic, heading, unit, fitsAxis: /^(cpu|busy)/.test(id), lines };
  };
  /** A line for each series with this prefix, in as many charts as they need. */
  const chartsPerSeries = (
    prefix: string,
    id: string,
    topic: ChartTopic,
    heading: (part: number, parts: number) => string,
  ): Chart[] =>
    inParts(linesUnder(prefix, available)).map((lines, i, all) =>
      chart(`${id}-${i}`, topic, heading(i + 1, all.length), ...lines),
    );
  const interfaces = interfacesOf(available).filter((name) => !duplicates.includes(name));
  const traffic = [
    { name: names.received, parts: interfaces.map((name) => received(name)) },
    { name: names.transmitted, parts: interfaces.map((name) => transmitted(name)) },
  ];
  const unused = [...only('memory_cached', names.cached), ...only('memory_free', names.free)];
  const charts: Chart[] = [
    chart('cpu', 'cpu', names.cpu, ...only('cpu', names.cpu)),
    chart(
      'cpu-modes',
      'cpu',
      names.cpuModes,
      ...only('cpu_user', names.user),
      ...only('cpu_system', names.system),
      ...only('cpu_iowait', names.iowait),
      ...only('cpu_steal', names.steal),
    ),
    chart(
      'memory',
      'cpu',
      available.has('swap') ? names.memoryAndSwap : names.memory,
      ...only('memory', names.memory),
      ...only('swap', names.swap),
    ),
    // Cached and free memory get a chart of their own. While history lags, the server fills in the
    // last minutes from its live state, which has only CPU, memory and swap. If cached and free
    // memory were in the chart of memory and swap, their lines would then end earlier than the
    // other lines.
    chart(
      MEMORY_PARTS,
      'cpu',
      names.memoryParts,
      ...(unused.length === 0 ? [] : [...only('memory', names.used), ...unused]),
    ),
    chart('load', 'cpu', names.load, ...only('load_1m', names.load)),
    chart('network', 'network', names.network, ...(interfaces.length === 0 ? [] : traffic)),
    ...chartsPerSeries('disk:', 'disks', 'disks', names.disks),
    chart(
      'disk-traffic',
      'disks',
      names.diskTraffic,
      ...only('disk_read_bytes', names.read),
      ...only('disk_written_bytes', names.written),
    ),
    chart(
      'disk-operations',
      'disks',
      names.diskOperations,
      ...only('disk_reads', names.read),
      ...only('disk_writes', names.written),
    ),
    ...chartsPerSeries('busy:', 'busy', 'disks', names.busy),
    ...chartsPerSeries('inodes:', 'inodes', 'disks', names.inodes),
    ...chartsPerSeries('temperature:', 'temperatures', 'other', names.temperatures),
  ];
  return charts.filter(({ lines }) => lines.length > 0);
}

/** A chart for each interface, if there are several. */
export function interfaceChartsOf(series: readonly string[], names: ChartNames): Chart[] {
  const interfaces = interfacesOf(new Set(series));
  if (interfaces.length < 2) return [];
  return interfaces.map((name) => ({
    id: `network-${name}`,
    topic: 'network',
    heading: names.networkOf(name),
    unit: drawnAs(received(name)),
    lines: [
      { name: names.received, parts: [received(name)] },
      { name: names.transmitted, parts: [transmitted(name)] },
    ],
  }));
}

/**
 * The units that are written after each value. Other units may be too long for that, and go into
 * the chart's heading.
 */
const SYMBOLS: readonly string[] = ['', '%', 'B', 'B/s', 's', '/s', '°C'];

/** The chart of one series, in any unit. */
export function plainChart(series: string, name: string, unit: string, topic: ChartTopic): Chart {
  const isShort = SYMBOLS.includes(unit);
  return {
    id: series.replace(':', '-'),
    topic,
    heading: isShort ? name : `${name} (${unit})`,
    unit: 'plain',
    symbol: isShort ? unit : '',
    lines: [{ name, parts: [series] }],
  };
}

/**
 * A plain chart for each series that has history but is in none of the `special` charts. `units`
 * maps all series to their units. Interfaces, lists and failed services have their charts
 * elsewhere.
 */
export function otherChartsOf(
  units: ReadonlyMap<string, string>,
  special: readonly Chart[],
  nameOf: (series: string) => string,
): Chart[] {
  const drawn = new Set(special.flatMap(resourcesOf));
  const isElsewhere = (series: string) => isOfList(series) || /^(network|failed):/.test(series);
  return [...units]
    .filter(([series]) => hasHistory(series) && !drawn.has(series) && !isElsewhere(series))
    .sort(([one], [other]) => one.localeCompare(other, 'en', { numeric: true }))
    .map(([series, unit]) => plainChart(series, nameOf(series), unit, 'other'));
}

/** All resources that a chart draws. */
export function resourcesOf(chart: Chart): string[] {
  return chart.lines.flatMap((line) => line.parts);
}

const received = (name: string) => `network:${name}:received`;
const transmitted = (name: string) => `network:${name}:transmitted`;

function interfacesOf(series: ReadonlySet<string>): string[] {
  const names = [...series].map(
    (name) => /^network:(.+):(?:received|transmitted)$/.exec(name)?.[1],
  );
  return [...new Set(names.filter((name) => name !== undefined))].sort();
}

function linesUnder(prefix: string, series: ReadonlySet<string>): Line[] {
  return [...series]
    .filter((name) => name.startsWith(prefix))
    .sort((one, other) => one.localeCompare(other, 'en', { numeric: true }))
    .map((resource) => ({ name: resource.slice(prefix.length), parts: [resource] }));
}

/** Splits lines over as few charts as possible, evenly. */
function inParts(lines: readonly Line[]): Line[][] {
  const count = Math.ceil(lines.length / MAX_LINES);
  const size = Math.ceil(lines.length / Math.max(1, count));
  return Array.from({ length: count }, (_, i) => lines.slice(i * size, (i + 1) * size));
}
