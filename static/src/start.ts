/**
 * Starts the worker. This script runs before all others are read, so that the worker can load its own
 * code at the same time.
 */

export const worker = new Worker(new URL('./lib/live/worker.ts', import.meta.url), {
  type: 'module',
});

/** Whether the worker failed before the page could listen for errors. */
export let isBroken = false;

worker.onerror = () => {
  isBroken = true;
};
