/**
 * Parses and edits the hosts that are picked for a comparison, as in the URL: `web-1,web-2`. The
 * functions have no side effects.
 */

import { MAX_LOOK_DETAILS } from '../generated/constants';

/**
 * The maximum number of hosts in a comparison. The server sends details for no more, and further
 * lines in the chart would look alike.
 */
export const MAX_PICKED = MAX_LOOK_DETAILS;

export function parsePicked(text = ''): string[] {
  return [...new Set(text.split(','))].filter((host) => host !== '').slice(0, MAX_PICKED);
}

/** Removes a host if it is picked, and otherwise adds it unless the list is full. */
export function togglePicked(picked: readonly string[], host: string): string {
  const others = picked.filter((other) => other !== host);
  return (others.length < picked.length ? others : [...picked, host].slice(0, MAX_PICKED)).join();
}
