/** Defines the texts of the host map. */

import type { HostState } from '../fleet/host-state';
import { GRADES, type Grade } from '../fleet/levels';
import * as format from '../format';
import type { Group, Tally } from '../map/grouping';
import { hosts, STATE_NAMES } from './common';

/** The state under which each grade is shown, such as "Failed" or "High" for the grade HIGH. */
type States = Readonly<Record<Grade, HostState>>;

export const MAP = 'Map of hosts';
export const KEYS =
  'Arrow keys move from host to host, Page Up and Page Down from group to group, Enter opens a host.';
export const OPEN = 'Open this host';

export const GROUP_BY = 'Group by';
export const BY_NOTHING = 'None';
export const BY_LEVEL = 'Status';
export const BY_NAME = 'Name prefix';
export const BY_LABEL = 'Label or tag';

export const COLOURS = 'Thresholds';
export const LEGEND = 'Legend';
export const MORE_CPU = 'CPU usage';

export const LATE = 'Late';
export const WITH_ALERTS = 'Has alerts';
export const WITH_SILENCE = 'Silenced';
/** Marks a host with alerts, in the corner of its tile. */
export const ALERT_SIGN = '!';

/** The heading of a group; `label` is what hosts are grouped by, if it is a label. */
export function groupName(
  { kind, key, first, end }: Group,
  label: string | undefined,
  states: States,
): string {
  switch (kind) {
    case 'all':
      return 'All hosts';
    case 'level':
      return STATE_NAMES[states[key as Grade]];
    case 'name':
      return end - first === 1 ? key : `${key}*`;
    case 'label':
      return key || (label ?? '');
    case 'unlabelled':
      return `Without ${label ?? ''}`;
    case 'others':
      return 'Others';
  }
}

/** `120 hosts: 2 Offline, 118 OK.` */
export function describeTally({ hosts: all, counts }: Tally, states: States): string {
  const parts = GRADES.filter((grade) => counts[grade] > 0).map(
    (grade) => `${format.count(counts[grade])} ${STATE_NAMES[states[grade]]}`,
  );
  return `${hosts(all)}: ${parts.join(', ')}.`;
}
