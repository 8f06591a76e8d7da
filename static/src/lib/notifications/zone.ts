/** Decides whether the browser's time zone can become the hub's without moving a schedule. */

import { isTable, valueAt } from '../settings/values';
import type { Tables } from './draft';

export const ZONE_PATH = ['time_zone'];

/** The keys that give a job, an event or a channel a time of day. */
const TIMED = ['cron', 'at', 'summary'];

/** Whether the rules have quiet hours, schedules or summaries without a time zone of their own. */
export function followsZone(tree: unknown, key = ''): boolean {
  if (Array.isArray(tree)) return tree.some((one) => followsZone(one, key));
  if (!isTable(tree)) return false;
  const isTimed = key === 'quiet' || TIMED.some((one) => one in tree);
  return (
    (isTimed && !('zone' in tree)) ||
    Object.entries(tree).some(([inner, value]) => followsZone(value, inner))
  );
}

/** The time zone that is set; empty if there is none. */
export function zoneOf({ own, page }: Tables): string {
  const zone = valueAt(page, ZONE_PATH) ?? valueAt(own, ZONE_PATH);
  return typeof zone === 'string' ? zone : '';
}

/**
 * The time zone to save with the first channel. It is empty if a schedule would move. It is also
 * empty for UTC, which browsers report when they hide their zone, and which would override `TZ`.
 */
export const proposedZone = ({ own, page }: Tables, browserZone: string): string =>
  followsZone([own, page]) || browserZone === 'UTC' ? '' : browserZone;
