/** Defines the texts of the wall display. */

import * as format from '../format';

export const LIVE = 'Live';
export const NOT_LIVE = 'Not live';

export const METRIC_NAMES = { cpu: 'CPU', memory: 'Memory', swap: 'Swap', disk: 'Disk' } as const;

export const NO_HOST = 'No hosts to show';
export const LEAVE = 'Leave the wall display';
export const FULL_SCREEN = 'Full screen';

export const lastKnown = (time: string) => `These values are from ${time}.`;
export const lasting = (ageMs: number) => `for ${format.age(ageMs)}`;
export const worstOf = (shown: number) => `the worst ${shown} shown`;
export const more = (count: number) => `and ${format.count(count)} more`;
export const handled = (count: number) => `${format.count(count)} acknowledged or silenced`;
export const openAlerts = (count: number) =>
  count === 0 ? 'No open alert' : `${format.count(count)} open ${count === 1 ? 'alert' : 'alerts'}`;

/** The words after the number of checks that are down. */
export const checksDown = (count: number) => (count === 1 ? 'check down' : 'checks down');
