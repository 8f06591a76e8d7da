/** Items of the whole fleet. They are read over HTTP, and again whenever the server says they changed. */

import { refresher } from '../alerts/refresher';
import { fleet } from '../fleet.svelte';
import type { FleetItems } from '../generated/FleetItems';
import { apiAddress, request, RequestError } from '../request';

/** In a large fleet some item changes all the time. */
const REFRESH_MS = 1_000;
const RETRY_MS = 5_000;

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
  let retry: ReturnType<typeof setTimeout> | undefined;
  const { want, stop } = refresher(
    async (signal) => {
      clearTimeout(retry);
      try {
        const answer = await request(apiAddress(`items?${search.join('&')}`), { signal }, fetch);
        if (!signal.aborted) take(answer as FleetItems);
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof RequestError)) throw error;
        take(error);
        // A request that the server refused stays wrong.
        if (error.status !== 400) retry = setTimeout(want, RETRY_MS);
      }
    },
    REFRESH_MS,
    pauseMs,
  );
  $effect(() => {
    if (fleet.itemsVersion > 0) want();
  });
  $effect(() => () => {
    clearTimeout(retry);
    stop();
  });
}
