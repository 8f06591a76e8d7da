/**
 * Computes the delay between connection attempts: exponential backoff with jitter. The jitter keeps
 * a thousand dashboards from reconnecting in the same instant.
 */

const MIN_WAIT_MS = 500;
const MAX_WAIT_MS = 10_000;

export class Backoff {
  #failures = 0;
  readonly #random: () => number;

  /** `random` returns a number as `Math.random` does: at least 0, below 1. */
  constructor(random: () => number = Math.random) {
    this.#random = random;
  }

  /** How long to wait before the next attempt, in milliseconds. */
  nextMs(): number {
    const ceilingMs = Math.min(MAX_WAIT_MS, MIN_WAIT_MS * 2 ** (this.#failures + 1));
    this.#failures += 1;
    return Math.round(MIN_WAIT_MS + this.#random() * (ceilingMs - MIN_WAIT_MS));
  }

  /** Call this after a success: the next failure counts as the first. */
  reset(): void {
    this.#failures = 0;
  }
}
