/**
 * Decides from when missing samples make a host late. Only the observer declares a host offline.
 *
 * A host is to blame for missing samples only while the whole path from the hosts to the dashboard
 * works. After an outage elsewhere on that path, lateness counts from the recovery.
 */

import type { Link, Pipeline } from '../generated';

/** After a reconnect, the samples in transit arrive within this time. */
const CATCH_UP_MS = 1_500;

/**
 * Whether samples can reach the server, as far as it knows. `link` is its connection to the broker,
 * and `pipeline` is the path from the trackers through the analyzers.
 */
export function canSamplesArrive(link: Link | undefined, pipeline: Pipeline | undefined): boolean {
  if (link?.state !== 'up') return false;
  return pipeline === undefined || pipeline.state === 'flowing' || pipeline.state === 'idle';
}

export class LatenessWindow {
  /** Lateness counts from this time, by the server's clock. */
  #fromMs = -Infinity;
  /** Whether samples could arrive at the last call; `undefined` until that is first known. */
  #couldArrive: boolean | undefined;
  /**
   * Whether the dashboard was connected at the last call. It is `undefined` until the first
   * connection, because only a reconnect needs time to catch up.
   */
  #wasConnected: boolean | undefined;
  #pausedUntilMs = -Infinity;

  /** The value for the store's `lateCountsFromMs`: `Infinity` while lateness cannot be detected. */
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
    const canArrive = canSamplesArrive(link, pipeline);
    if (canArrive && this.#couldArrive !== true) {
      // On the first connection, the broker link's `since_ms` says since when samples can arrive.
      this.#fromMs = this.#couldArrive === undefined ? (link?.since_ms ?? nowMs) : nowMs;
    }
    if (link !== undefined) this.#couldArrive = canArrive;
    return canArrive && nowMs >= this.#pausedUntilMs ? this.#fromMs : Infinity;
  }
}
