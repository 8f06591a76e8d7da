/** Builds links within a host's page. They keep the time range and the pinned moment. */

import { route, type Query } from '../route.svelte';

const NOWHERE = { tab: undefined, kind: undefined, item: undefined, resource: undefined };
const NO_TIME = { range: undefined, from: undefined, to: undefined, at: undefined };

export const tabLink = (query: Query = {}): string => route.linkWith({ ...NOWHERE, ...query });

export const kindLink = (kind: string): string => tabLink({ tab: 'lists', kind });

/**
 * The link to an item. With `dropsRange`, the link names no time range, so the page uses its
 * default range. For a removed item, that is the last day of its history.
 */
export const itemLink = (kind: string, name: string, dropsRange = false): string =>
  route.linkWith({ ...NOWHERE, ...(dropsRange && NO_TIME), tab: 'lists', item: `${kind}:${name}` });
