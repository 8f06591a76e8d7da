/**
 * From when on a host may be called late. Only the observer calls a host silent.
 *
 * A host without samples is at fault only while the whole way from hosts to page is open. After the
 * way was closed elsewhere, its silence counts from the reopening.
 */

import type { Link, Pipeline } from '../generated';

/** After a reconnect, samples that are under way arrive within this time. */
const CATCH_UP_MS = 1_500;

/** Whether analyses can reach the server, as far as it knows. */
export function canSamplesArrive(link: Link | undefined, pipeline: Pipeline | undefined): boolean {
  if (link?.state !== 'up') return false;
  return pipeline === undefined || pipeline.state === 'flowing' || pipeline.state === 'idle';
}

export class LatenessWindow {
  /** Silence counts from here on, by the server's clock. */
  #fromMs = -Infinity;
  #wasOpen: boolean | undefined;
  /** `undefined` until the first connection: only a page that reconnects has to catch up. */
  #wasConnected: boolean | undefined;
  #pausedUntilMs = -Infinity;

  /** `lateCountsFromMs` of the store: `Infinity` while no host can be judged. */
  fromMs(
    isConnected: boolean,
    link: Link | undefined,
    pipeline: Pipeline | undefined,
    nowMs: number,
  ): number {
    if (!isConnected) {
      if (this.#wasConnected === true) this.#wasConnected = false;
      return Infinity;
    }
    if (this.#wasConnected === false) this.#pausedUntilMs = nowMs + CATCH_UP_MS;
    this.#wasConnected = true;
    const isOpen = canSamplesArrive(link, pipeline);
    if (isOpen && this.#wasOpen !== true) {
      // A page that finds the way open does not know since when; the link does.
      this.#fromMs = this.#wasOpen === undefined ? (link?.since_ms ?? nowMs) : nowMs;
    }
    if (link !== undefined) this.#wasOpen = isOpen;
    return isOpen && nowMs >= this.#pausedUntilMs ? this.#fromMs : Infinity;
  }
}
