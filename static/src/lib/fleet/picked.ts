/** The hosts that are picked for a comparison, as the address has them: `web-1,web-2`. Pure. */

import { MAX_LOOK_DETAILS } from '../generated/constants';

/** The server sends a page the details of no more hosts, and more lines look alike. */
export const MAX_PICKED = MAX_LOOK_DETAILS;

export function parsePicked(text = ''): string[] {
  return [...new Set(text.split(','))].filter((host) => host !== '').slice(0, MAX_PICKED);
}

/** Adds a host if there is room, or removes it. */
export function togglePicked(picked: readonly string[], host: string): string {
  const others = picked.filter((other) => other !== host);
  return (others.length < picked.length ? others : [...picked, host].slice(0, MAX_PICKED)).join();
}
