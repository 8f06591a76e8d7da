/**
 * This module starts the web worker. It runs before the other scripts have loaded, so that the
 * worker can load its own code in parallel with them.
 */

export const worker = new Worker(new URL('./lib/live/worker.ts', import.meta.url), {
  type: 'module',
});

/** Whether the worker failed before `main.ts` could install its error handler. */
export let isBroken = false;

worker.onerror = () => {
  isBroken = true;
};
