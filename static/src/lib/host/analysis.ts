/** Reads figures and levels from an analysis. Pure. */

import type { Analysis } from '../detail';
import type { BlockDevice } from '../generated/BlockDevice';
import type { Disk } from '../generated/Disk';
import type { Level } from '../generated/Level';
import type { Network } from '../generated/Network';
import type { Usage } from '../generated/Usage';

/** The used share in percent; `NaN` without a total. */
export function percentageOf({ used_bytes, total_bytes }: Readonly<Usage>): number {
  return share(used_bytes, total_bytes);
}

/** How full a disk is, in percent: by its space or its inodes, whichever is more. */
export function fullnessOf(disk: Readonly<Disk>): number {
  const { used, total } = disk.inodes ?? { used: 0, total: 0 };
  const shares = [percentageOf(disk), share(used, total)].filter((one) => !Number.isNaN(one));
  return shares.length === 0 ? NaN : Math.max(...shares);
}

function share(used: number, total: number): number {
  return total > 0 ? Math.min(100, (used / total) * 100) : NaN;
}

/** Level of one resource; unknown when the analyzer named none. */
export function levelOf(analysis: Analysis, resource: string): Level | 'UNKNOWN' {
  const named = analysis.resources.find(({ name }) => name === resource)?.level;
  // Other clients may send the level of the CPU without a list of resources.
  const hasCpu = resource === 'cpu' && analysis.cpu_percentage !== undefined;
  return named ?? (hasCpu ? analysis.cpu_result : 'UNKNOWN');
}

/** The figures of an analysis by their names in history. */
export function seriesOf(analysis: Analysis): Map<string, number> {
  const series = new Map<string, number>();
  if (analysis.cpu_percentage !== undefined) series.set('cpu', analysis.cpu_percentage);
  for (const { name, percentage } of analysis.resources) series.set(name, percentage);
  if (analysis.load_average !== undefined) series.set('load_1m', analysis.load_average[0]);
  if (analysis.cpu_modes_percentage !== undefined) {
    const { user, system, iowait, steal } = analysis.cpu_modes_percentage;
    series.set('cpu_user', user).set('cpu_system', system);
    series.set('cpu_iowait', iowait).set('cpu_steal', steal);
  }
  if (analysis.memory !== undefined) {
    const { total_bytes, cached_bytes, free_bytes } = analysis.memory;
    if (cached_bytes !== undefined) series.set('memory_cached', share(cached_bytes, total_bytes));
    if (free_bytes !== undefined) series.set('memory_free', share(free_bytes, total_bytes));
  }
  addDevices(series, analysis.block_devices ?? []);
  for (const { mount_point, inodes } of analysis.disks ?? []) {
    if (inodes) series.set(`inodes:${mount_point}`, share(inodes.used, inodes.total));
  }
  for (const { label, celsius } of analysis.temperatures ?? []) {
    series.set(`temperature:${label}`, celsius);
  }
  // Last and by traffic, as in history: of hundreds of interfaces only some have room.
  const networks = (analysis.networks ?? []).toSorted(
    (one, other) => traffic(other) - traffic(one),
  );
  for (const network of networks) {
    const name = `network:${network.interface}`;
    series.set(`${name}:received`, network.received_bytes_per_second);
    series.set(`${name}:transmitted`, network.transmitted_bytes_per_second);
  }
  for (const [name, value] of series) if (!Number.isFinite(value)) series.delete(name);
  return series;
}

const traffic = (network: Network) =>
  network.received_bytes_per_second + network.transmitted_bytes_per_second;

/**
 * Interfaces whose traffic others count, too: those in an analysis, and of the `known` ones those
 * that it lacks. `known` itself when they are the same.
 */
export function duplicatesIn(
  { networks = [] }: Analysis,
  known: readonly string[],
): readonly string[] {
  const duplicates = [
    ...known.filter((name) => networks.every((network) => network.interface !== name)),
    ...networks.filter(({ duplicate }) => duplicate).map((network) => network.interface),
  ];
  const isSame =
    duplicates.length === known.length && known.every((name) => duplicates.includes(name));
  return isSame ? known : duplicates;
}

function addDevices(series: Map<string, number>, devices: readonly BlockDevice[]): void {
  if (devices.length === 0) return;
  const sum = (figure: (device: BlockDevice) => number) =>
    devices.reduce((total, device) => total + figure(device), 0);
  series.set(
    'disk_reads',
    sum(({ reads_per_second }) => reads_per_second),
  );
  series.set(
    'disk_writes',
    sum(({ writes_per_second }) => writes_per_second),
  );
  series.set(
    'disk_read_bytes',
    sum(({ read_bytes_per_second }) => read_bytes_per_second),
  );
  series.set(
    'disk_written_bytes',
    sum(({ written_bytes_per_second }) => written_bytes_per_second),
  );
  for (const { name, busy_percentage } of devices) series.set(`busy:${name}`, busy_percentage);
}

/** Whether a host sends only its CPU. */
export function hasOnlyCpu(analysis: Analysis): boolean {
  return (
    analysis.memory === undefined &&
    analysis.load_average === undefined &&
    (analysis.disks ?? []).length === 0 &&
    (analysis.networks ?? []).length === 0
  );
}
