/**
 * Provides the dashboard's single clock. All ages are derived from it, so no host needs a timer.
 */

const TICK_MS = 250;

/** The tick under `prefers-reduced-motion`: rapidly changing ages count as motion too. */
const CALM_TICK_MS = 1_000;

export class Clock {
  /** The current time by the browser's clock. */
  nowMs = $state(Date.now());
  /** The current time by the server's clock, which is used for all ages. */
  serverNowMs = $state(Date.now());
  /** The server's clock minus the browser's clock. */
  offsetMs = 0;

  tick(): void {
    this.nowMs = Date.now();
    this.serverNowMs = this.nowMs + this.offsetMs;
  }

  /** Ticks until the returned function is called; `onTick` runs after each tick. */
  run(onTick: () => void): () => void {
    const calm = window.matchMedia('(prefers-reduced-motion: reduce)').matches;
    const timer = setInterval(
      () => {
        this.tick();
        onTick();
      },
      calm ? CALM_TICK_MS : TICK_MS,
    );
    return () => {
      clearInterval(timer);
    };
  }
}

export const clock = new Clock();
