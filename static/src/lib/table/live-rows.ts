/** Notifies the visible rows of their hosts' samples. Hosts without a visible row cost nothing. */

import type { Fleet } from '../fleet/fleet.svelte';

export class LiveRows {
  readonly #onSample = new Map<number, () => void>();
  readonly #fleet: Pick<Fleet, 'onChange'>;

  constructor(fleet: Pick<Fleet, 'onChange'>) {
    this.#fleet = fleet;
  }

  /** Listens to the fleet until the returned function is called. */
  start(): () => void {
    return this.#fleet.onChange((indices) => {
      for (const index of indices) this.#onSample.get(index)?.();
    });
  }

  /**
   * Calls `onSample` for each sample of a host, until the returned function is called. The returned
   * function runs as an effect's clean-up, and must not write reactive state: Svelte would never
   * free a value that was written during a clean-up.
   */
  subscribe(index: number, onSample: () => void): () => void {
    this.#onSample.set(index, onSample);
    return () => {
      if (this.#onSample.get(index) === onSample) this.#onSample.delete(index);
    };
  }
}
