/** Computes the gauges at the top of a host's page. The functions have no side effects. */

import { alertLevelOf, type AlertLevel } from '../alerts/colour';
import type { Analysis, Detail } from '../fleet/detail';
import * as format from '../format';
import type { AlertEntry, Disk, Level, ResourceThresholds, Usage } from '../generated';
import { LEVEL_NAMES } from '../messages/common';
import { GAUGES } from '../messages/host-page';
import { fullnessOf, levelOf, percentageOf } from './analysis';

export interface Gauge {
  readonly id: string;
  /** The resource of a percentage, such as `disk:/var`. */
  readonly resource?: string;
  readonly name: string;
  readonly value: string;
  readonly note: string;
  /** How far its bar is filled, 0–100; a value without a maximum has no bar. */
  readonly filled?: number;
  /** The level of usage, if it is above Low. */
  readonly level?: Level;
  /** The level of an open alert about the metric. */
  readonly alert: AlertLevel | undefined;
  /** Says from which usage the level starts. */
  readonly reason?: string | undefined;
}

export function coresOf({ system, analysis }: Detail): number | undefined {
  return system?.cores ?? analysis.cores_percentage?.length;
}

/**
 * The number of cores to compare the load with. It is `undefined` for a container or similar guest,
 * which may report the load of the machine that it runs on.
 */
export function loadCoresOf(detail: Detail): number | undefined {
  return detail.shared_load ? undefined : coresOf(detail);
}

/** A gauge for each metric that the host sends. */
export function gaugesOf(
  analysis: Analysis,
  cores: number | undefined,
  isLoadShared = false,
  alerts: readonly AlertEntry[] = [],
  levelThresholds: readonly ResourceThresholds[] = [],
): Gauge[] {
  const { cpu_percentage: cpu, load_average: load } = analysis;
  const share = (id: string, name: string, filled: number, note: string, resource = id): Gauge => {
    const alert = alertLevelOf(alerts, resource);
    const gauge = {
      id,
      resource,
      name,
      filled,
      note,
      alert,
      value: format.wholePercentage(filled),
    };
    const level = levelOf(analysis, resource);
    if (level !== 'MEDIUM' && level !== 'HIGH') return gauge;
    const levels = levelThresholds.find((one) => one.resource === resource);
    const from = level === 'HIGH' ? levels?.high : levels?.medium;
    const reason = from === undefined ? undefined : GAUGES.levelFrom(LEVEL_NAMES[level], from);
    return { ...gauge, level, reason };
  };
  const size = (usage: Usage) => format.usedOfTotal(usage.used_bytes, usage.total_bytes);
  const gauges: Gauge[] = [];
  if (cpu !== undefined) gauges.push(share('cpu', GAUGES.cpu, cpu, GAUGES.cores(cores)));
  for (const id of ['memory', 'swap'] as const) {
    const usage = analysis[id];
    if (usage?.total_bytes) gauges.push(share(id, GAUGES[id], percentageOf(usage), size(usage)));
  }
  const hasAlert = ({ mount_point }: Disk) => (alertLevelOf(alerts, `disk:${mount_point}`) ? 1 : 0);
  const [disk] = (analysis.disks ?? [])
    .filter((one) => fullnessOf(one) >= 0)
    .toSorted((a, b) => hasAlert(b) - hasAlert(a) || fullnessOf(b) - fullnessOf(a));
  if (disk) {
    const [mount, filled] = [disk.mount_point, fullnessOf(disk)];
    const note = filled > percentageOf(disk) ? GAUGES.inodesNote : size(disk);
    gauges.push(share('disk', GAUGES.disk(mount), filled, note, `disk:${mount}`));
  }
  if (load) {
    gauges.push({
      id: 'load',
      name: GAUGES.load,
      value: format.load(load[0]),
      note: isLoadShared ? GAUGES.sharedLoad : GAUGES.earlierLoad(load[2]),
      alert: alertLevelOf(alerts, 'load_1m'),
      // The bar is full when the load equals the number of cores.
      ...(!isLoadShared && cores && { filled: Math.min(100, (load[0] / cores) * 100) }),
    });
  }
  const [hottest] = (analysis.temperatures ?? []).toSorted((a, b) => b.celsius - a.celsius);
  if (hottest) {
    gauges.push({
      id: 'temperature',
      name: GAUGES.temperature,
      value: format.temperature(hottest.celsius),
      note: hottest.label,
      alert: alertLevelOf(alerts, 'temperature:'),
    });
  }
  const networks = (analysis.networks ?? []).filter(({ duplicate }) => !duplicate);
  if (networks.length > 0) {
    const total = (way: 'received' | 'transmitted') =>
      format.rate(networks.reduce((sum, one) => sum + one[`${way}_bytes_per_second`], 0));
    gauges.push({
      id: 'network',
      name: GAUGES.network,
      value: total('received'),
      note: GAUGES.transmitted(total('transmitted')),
      alert: alertLevelOf(alerts, 'network:'),
    });
  }
  return gauges;
}
