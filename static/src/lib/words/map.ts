/** The words of the fleet map. */

import * as format from '../format';
import { GRADES } from '../levels';
import type { Group } from '../map/grouping';
import type { Tally } from '../map/tally';
import { hosts, LEVEL_WORDS } from './common';

export const MAP = 'Map of hosts';
export const KEYS =
  'Arrow keys move from host to host, Page Up and Page Down from group to group, Enter opens a host.';
export const OPEN = 'Open this host';

export const GROUP_BY = 'Group by';
export const BY_NOTHING = 'nothing';
export const BY_LEVEL = 'level';
export const BY_NAME = 'name, as in web-*';
export const BY_LABEL = 'label';

export const COLOURS = 'What the colours mean';
export const LEGEND = 'Legend';
export const MORE_CPU = 'stronger: more CPU';

export const WITH_ALERTS = 'active alerts';
export const WITH_SILENCE = 'silenced';
/** In the corner of a tile. */
export const ALERT_SIGN = '!';

export const CPU = 'CPU';
export const MEMORY = 'Memory';
export const DISK = 'Fullest disk';
export const LOAD = 'Load';
export const AGE = 'Age';
export const NOT_SENT = '–';

/** The heading of a group; `label` is what hosts are grouped by, if it is a label. */
export function groupName({ kind, key, first, end }: Group, label: string | undefined): string {
  switch (kind) {
    case 'all':
      return 'All hosts';
    case 'level':
      return LEVEL_WORDS[key as keyof typeof LEVEL_WORDS];
    case 'name':
      return end - first === 1 ? key : `${key}*`;
    case 'label':
      return key === '' ? `${label ?? ''} empty` : key;
    case 'unlabelled':
      return `No label ${label ?? ''}`;
    case 'others':
      return 'Others';
  }
}

/** `120 hosts: 2 Offline, 3 High, 20 Medium, 95 Low.` */
export function tallyWords({ hosts: all, counts }: Tally): string {
  const parts = GRADES.filter((grade) => counts[grade] > 0).map(
    (grade) => `${format.count(counts[grade])} ${LEVEL_WORDS[grade]}`,
  );
  return `${hosts(all)}: ${parts.join(', ')}.`;
}
