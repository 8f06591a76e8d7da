/** Defines the texts of the view that compares hosts. */

import * as format from '../format';

/** The metrics that most hosts have, by their ids in the URL. */
export const COMMON_METRIC_NAMES = {
  cpu: 'CPU',
  cpu_iowait: 'I/O wait',
  cpu_steal: 'Steal',
  memory: 'Memory',
  swap: 'Swap',
  load_1m: 'Load average',
  received: 'Network in',
  transmitted: 'Network out',
  disk_read_bytes: 'Disk reads',
  disk_written_bytes: 'Disk writes',
} as const;

export const METRIC = 'Metric';
export const OTHER_METRICS = 'All metrics of these hosts';

export const liveOnly = (name: string) =>
  `History does not store ${name}. The chart shows the samples that arrive while this view is open.`;

export const otherUnit = (unit = '') =>
  `Not shown: this host reports it ${unit === '' ? 'without a unit' : `in ${unit}`}`;

export const ADD = {
  label: 'Add a host or a label',
  example: 'web-1, web-2 or role=db',
  button: 'Add',
  full: (max: number) => `You can compare up to ${max} hosts. Remove one first.`,
  unknown: (text: string) => `No host has the name or label “${text}”.`,
} as const;

export const NOTHING = {
  heading: 'Choose hosts to compare',
  text: 'Type their names above, or a label that they share. You can also select hosts in the host table.',
};

export const HOST = 'Host';
export const UNKNOWN_HOST = 'No host has this name';
export const NO_DATA = 'No data in this time range';
export const remove = (host: string) => `Remove ${host}`;

/** Says which of the `total` requested hosts are in the chart; empty when that is obvious. */
export function chosen(shown: number, total: number, label: string | undefined): string {
  const which = label === undefined ? 'in the URL' : `with the label ${label}`;
  if (total > shown) return `The first ${shown} of ${format.count(total)} hosts ${which}.`;
  if (label === undefined) return '';
  return total === 0 ? `There is no host ${which}.` : `All hosts ${which}.`;
}
