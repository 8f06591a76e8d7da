/**
 * Spreads drawing over several animation frames, a few milliseconds in each. Drawing a screen full
 * of charts at once would block typing and scrolling on a slow computer.
 */

const BUDGET_MS = 6;

const waiting = new Set<() => void>();
let scheduled = false;

/** Runs `work` in one of the next frames. A function that is already queued is not queued again. */
export function inFrame(work: () => void): void {
  waiting.add(work);
  if (!scheduled) {
    scheduled = true;
    requestAnimationFrame(run);
  }
}

/** Cancels `work` unless it has run. */
export function notInFrame(work: () => void): void {
  waiting.delete(work);
}

function run(): void {
  const endMs = performance.now() + BUDGET_MS;
  try {
    for (const work of waiting) {
      waiting.delete(work);
      work();
      if (performance.now() >= endMs) break;
    }
  } finally {
    // If one function throws, the rest of the queue still runs in the next frame.
    scheduled = waiting.size > 0;
    if (scheduled) requestAnimationFrame(run);
  }
}
