/** Follows the server's clock by the times in its messages. */

/** The best offset of this time, and of the same time before it, counts. */
const SPAN_MS = 30_000;

export class ServerClock {
  /** Time of the first message on this connection, by the server's clock. */
  #begunMs = -Infinity;
  #newestMs = -Infinity;
  #spanFromMs = 0;
  #bestOfSpanMs = -Infinity;
  #bestBeforeMs = -Infinity;

  /** A connection begins, perhaps to another server: earlier offsets no longer hold. */
  begin(serverTimeMs: number, nowMs: number): void {
    this.#begunMs = serverTimeMs;
    this.#newestMs = serverTimeMs;
    this.#spanFromMs = nowMs;
    this.#bestOfSpanMs = serverTimeMs - nowMs;
    this.#bestBeforeMs = -Infinity;
  }

  /**
   * Notes the time of a message that arrived at `nowMs` by this machine's clock. Returns whether it
   * was sent on this connection: one that was missed earlier carries its old time, and one that only
   * a newer server knows may have none.
   */
  record(serverTimeMs: number, nowMs: number): boolean {
    if (!(serverTimeMs >= this.#begunMs)) return false;
    this.#newestMs = Math.max(this.#newestMs, serverTimeMs);
    const sinceMs = nowMs - this.#spanFromMs;
    if (sinceMs < 0 || sinceMs >= SPAN_MS) {
      this.#bestBeforeMs = this.#bestOfSpanMs;
      this.#bestOfSpanMs = -Infinity;
      this.#spanFromMs = nowMs;
    }
    this.#bestOfSpanMs = Math.max(this.#bestOfSpanMs, serverTimeMs - nowMs);
    return true;
  }

  /**
   * Server clock minus the clock of this machine. Delays only ever make a message older, so the
   * largest difference is the most accurate; by it, delayed messages look as old as they are.
   */
  get offsetMs(): number {
    return Math.max(this.#bestOfSpanMs, this.#bestBeforeMs);
  }

  /** When the server sent the newest message received, by its clock. */
  get newestMs(): number {
    return this.#newestMs;
  }
}
