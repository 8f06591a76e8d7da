/** Estimates the offset of the server's clock from the timestamps in its messages. */

/**
 * The length of a measuring window. The estimate is the largest offset seen in the current or the
 * previous window, so that old measurements expire.
 */
const WINDOW_MS = 30_000;

export class ServerClock {
  /** Time of the first message on this connection, by the server's clock. */
  #begunMs = -Infinity;
  #newestMs = -Infinity;
  #windowFromMs = 0;
  #bestOfWindowMs = -Infinity;
  #bestBeforeMs = -Infinity;

  /**
   * Starts over with a new connection. It may be to another server, so earlier offsets are dropped.
   */
  begin(serverTimeMs: number, nowMs: number): void {
    this.#begunMs = serverTimeMs;
    this.#newestMs = serverTimeMs;
    this.#windowFromMs = nowMs;
    this.#bestOfWindowMs = serverTimeMs - nowMs;
    this.#bestBeforeMs = -Infinity;
  }

  /**
   * Records the time of a message that arrived at `nowMs` by the browser's clock. Returns whether
   * the message was sent on this connection. It returns false for a missed message that the server
   * sends again after a reconnect, which still has its original time. It also does for a message
   * without a time, which a newer server may send.
   */
  record(serverTimeMs: number, nowMs: number): boolean {
    if (!(serverTimeMs >= this.#begunMs)) return false;
    this.#newestMs = Math.max(this.#newestMs, serverTimeMs);
    const sinceMs = nowMs - this.#windowFromMs;
    if (sinceMs < 0 || sinceMs >= WINDOW_MS) {
      this.#bestBeforeMs = this.#bestOfWindowMs;
      this.#bestOfWindowMs = -Infinity;
      this.#windowFromMs = nowMs;
    }
    this.#bestOfWindowMs = Math.max(this.#bestOfWindowMs, serverTimeMs - nowMs);
    return true;
  }

  /**
   * The server's clock minus the browser's clock. Delay only makes a message look older, so the
   * largest difference is the most accurate. Using it also means that the data of a delayed message
   * is shown with its true age.
   */
  get offsetMs(): number {
    return Math.max(this.#bestOfWindowMs, this.#bestBeforeMs);
  }

  /** When the server sent the newest message received, by its clock. */
  get newestMs(): number {
    return this.#newestMs;
  }
}
