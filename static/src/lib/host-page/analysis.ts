/**
 * Reads usage percentages and levels from a host's analysis, which is a sample with the levels that
 * the analyzer gave it. The functions have no side effects.
 */

import type { Analysis } from '../fleet/detail';
import type { Disk, Level, Usage } from '../generated';

/** The usage in percent; `NaN` if the total is zero. */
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

/** The level of one resource; `UNKNOWN` if the analysis has no level for it. */
export function levelOf(analysis: Analysis, resource: string): Level | 'UNKNOWN' {
  const named = analysis.resources.find(({ name }) => name === resource)?.level;
  // Third-party clients may send the CPU's level without a list of resources.
  const hasCpu = resource === 'cpu' && analysis.cpu_percentage !== undefined;
  return named ?? (hasCpu ? analysis.cpu_result : 'UNKNOWN');
}

/**
 * The interfaces whose traffic is also counted by another interface. `known` is the previous
 * result. An interface from `known` stays in the result if the analysis no longer mentions it.
 * Returns `known` itself if nothing changed.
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
