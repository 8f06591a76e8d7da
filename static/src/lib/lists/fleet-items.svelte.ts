/** Items of the whole fleet. They are read over HTTP, and again whenever the server says they changed. */

import { fleet } from '../fleet.svelte';
import { follow } from '../follow.svelte';
import type { FleetItems } from '../generated/FleetItems';
import type { RequestError } from '../request';

/** The server searches all items even for a cancelled request, so a typist must pause first. */
const PAUSE_MS = 150;

/** The parameters of `GET /api/v1/items`; `undefined` means any. */
export interface ItemQuestion {
  readonly kind?: string | undefined;
  readonly state?: string | undefined;
  readonly name?: string | undefined;
  readonly text?: string | undefined;
  readonly group?: string | undefined;
  readonly limit: number;
}

/** Calls `take` with each answer or error, for as long as the calling effect lives. */
export function followItems(
  question: ItemQuestion,
  take: (answer: FleetItems | RequestError) => void,
): void {
  const fields = Object.entries(question).filter(([, value]) => value !== undefined);
  const search = fields.map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
  const pauseMs = (question.name ?? question.text) === undefined ? 0 : PAUSE_MS;
  follow(`items?${search.join('&')}`, () => fleet.itemsVersion || undefined, take, pauseMs);
}
