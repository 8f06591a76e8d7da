/** Lets the rows on the screen follow their hosts; all other hosts cost nothing. */

import type { Fleet } from '../fleet/fleet.svelte';

export class LiveRows {
  readonly #onSample = new Map<number, () => void>();
  readonly #fleet: Pick<Fleet, 'onChange'>;

  constructor(fleet: Pick<Fleet, 'onChange'>) {
    this.#fleet = fleet;
  }

  /** Follows the fleet until the returned function is called. */
  start(): () => void {
    return this.#fleet.onChange((indices) => {
      for (const index of indices) this.#onSample.get(index)?.();
    });
  }

  /**
   * Calls `onSample` at each sample of a host until the returned function is called. That function
   * must write no signal: Svelte would keep what a clean-up writes in memory.
   */
  subscribe(index: number, onSample: () => void): () => void {
    this.#onSample.set(index, onSample);
    return () => {
      if (this.#onSample.get(index) === onSample) this.#onSample.delete(index);
    };
  }
}
