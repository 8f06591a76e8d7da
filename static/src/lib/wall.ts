/** Chooses the hosts that the wall display shows, and lays out their tiles. */

import { STATUSES, noCounts, urgency, type Counts } from './fleet/status';
import { compareNames, titleOf } from './fleet/names';
import type { Store } from './fleet/store';

export interface WorstHosts {
  /** The worst first. Ties are sorted by name, so that tiles seldom move. */
  readonly hosts: readonly string[];
  /** The number of hosts with each status, including the hosts that are not shown. */
  readonly counts: Counts;
}

/**
 * What one rank adds to a host's score. It exceeds any usage percentage, so that usage only breaks
 * ties within a rank.
 */
const RANK_SCORE = 128;

/**
 * The maximum number of tiles in a row or a column. Smaller tiles could not be read across a room,
 * however large the screen is.
 */
const MAX_PER_LINE = 8;

const SMALLEST_PX = { width: 175, height: 95 };

/** The aspect ratio at which a tile's name and values fill it best. */
const ASPECT_RATIO = 1.9;

const orZero = (value = 0) => (Number.isNaN(value) ? 0 : value);

/**
 * Selects the worst `max` hosts. Hosts with an open alert (`alerted`) come first, and then hosts
 * are ranked by status. Within a status, hosts with any active alert, even a silenced one
 * (`withAlerts`), come first. Among hosts of equal rank, the highest CPU, memory or disk usage
 * decides which are selected.
 */
export function worst(
  indices: Uint32Array,
  max: number,
  alerted: ReadonlySet<number | undefined>,
  store: Store,
  serverNowMs: number,
  withAlerts?: ReadonlySet<number>,
): WorstHosts {
  const { cpu, memory, disk } = store.columns;
  const counts = noCounts();
  const scores = new Float32Array(indices.length);
  indices.forEach((index, i) => {
    const status = store.status(index, serverNowMs);
    counts[status] += 1;
    const percentage = Math.max(orZero(cpu[index]), orZero(memory[index]), orZero(disk[index]));
    const rank = urgency(status) + (alerted.has(index) ? STATUSES.length : 0);
    scores[i] = (2 * rank + (withAlerts?.has(index) ? 1 : 0)) * RANK_SCORE + percentage;
  });
  // Sorting plain numbers is cheap. Only the few hosts that make the cutoff are sorted by name.
  const cutoff = scores.toSorted().at(-max) ?? 0;
  const taken: { host: string; title: string; rank: number }[] = [];
  for (const isAtCutoff of [false, true]) {
    scores.forEach((score, i) => {
      if (taken.length === max || !(isAtCutoff ? score === cutoff : score > cutoff)) return;
      const info = store.info(indices[i] ?? -1);
      taken.push({
        host: info?.host ?? '',
        title: titleOf(info),
        rank: Math.floor(score / RANK_SCORE),
      });
    });
  }
  taken.sort((one, other) => other.rank - one.rank || compareNames(one.title, other.title));
  return { hosts: taken.map(({ host }) => host), counts };
}

export interface WallLayout {
  readonly tiles: number;
  readonly columns: number;
}

export function layout(hosts: number, widthPx: number, heightPx: number): WallLayout {
  const fitting = (share: number) => Math.max(1, Math.min(MAX_PER_LINE, Math.floor(share)));
  const maxColumns = fitting(widthPx / SMALLEST_PX.width);
  const tiles = Math.min(hosts, maxColumns * fitting(heightPx / SMALLEST_PX.height));
  const size = (columns: number) =>
    Math.min(widthPx / columns, (ASPECT_RATIO * heightPx) / Math.ceil(tiles / columns));
  let best = 1;
  for (let columns = 2; columns <= maxColumns; columns += 1) {
    if (size(columns) > size(best)) best = columns;
  }
  return { tiles, columns: best };
}
