/** Defines the texts of the host map. */

import { STATUSES, type Status } from '../fleet/status';
import * as format from '../format';
import type { Group, Tally } from '../map/grouping';
import { hosts, STATUS_NAMES } from './common';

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
export function groupName({ kind, key, first, end }: Group, label: string | undefined): string {
  switch (kind) {
    case 'all':
      return 'All hosts';
    case 'level':
      return STATUS_NAMES[key as Status];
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
export function describeTally({ hosts: all, counts }: Tally): string {
  const parts = STATUSES.filter((status) => counts[status] > 0).map(
    (status) => `${format.count(counts[status])} ${STATUS_NAMES[status]}`,
  );
  return `${hosts(all)}: ${parts.join(', ')}.`;
}
