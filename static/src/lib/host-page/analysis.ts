/** Reads shares and levels from an analysis. Pure. */

import type { Analysis } from '../fleet/detail';
import type { Disk, Level, Usage } from '../generated';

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

/** Whether a host sends only its CPU. */
export function hasOnlyCpu(analysis: Analysis): boolean {
  return (
    analysis.memory === undefined &&
    analysis.load_average === undefined &&
    (analysis.disks ?? []).length === 0 &&
    (analysis.networks ?? []).length === 0
  );
}
