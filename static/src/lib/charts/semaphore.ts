/** Limits how many tasks run at once; the others wait in order and can be cancelled. */

interface Waiting {
  readonly start: () => void;
  readonly signal: AbortSignal;
}

export class Semaphore {
  readonly #limit: number;
  #running = 0;
  #waiting: Waiting[] = [];

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Runs `task` once a slot is free. Throws the signal's reason if it is cancelled. */
  async run<T>(signal: AbortSignal, task: () => Promise<T>): Promise<T> {
    await this.#acquire(signal);
    try {
      return await task();
    } finally {
      this.#running -= 1;
      this.#startNext();
    }
  }

  async #acquire(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (this.#running < this.#limit) {
      this.#running += 1;
      return;
    }
    await new Promise<void>((resolve, reject) => {
      const cancel = () => {
        this.#waiting = this.#waiting.filter((one) => one.signal !== signal);
        reject(signal.reason as Error);
      };
      const start = () => {
        signal.removeEventListener('abort', cancel);
        resolve();
      };
      signal.addEventListener('abort', cancel, { once: true });
      this.#waiting.push({ start, signal });
    });
  }

  /**
   * Starts the next waiting task. Its slot is taken immediately, so that no new task overtakes it.
   */
  #startNext(): void {
    const next = this.#waiting.shift();
    if (next === undefined) return;
    this.#running += 1;
    next.start();
  }
}
