/** The defaults of observer and analyzer. A test of the observer compares them with its own. */

/** By pattern, in the order in which they apply. */
export const LIMITS = [
  ['disk:*', { raise: 90, clear: 88, hold: '1m' }],
  ['figure:*', { hold: '0s', clear_hold: '0s' }],
  ['network:*', { hold: '5m' }],
  ['gpu:*:temperature', { raise: 90, clear: 85, hold: '5m' }],
  ['container:*:memory_used', { raise: 90, clear: 85, hold: '2m' }],
  ['cpu', { raise: 90, clear: 80, hold: '5m' }],
  ['swap', { raise: 80, clear: 70, hold: '5m' }],
  ['load', { raise: 2, clear: 1.5, hold: '15m' }],
  ['memory', { raise: 90, clear: 85, hold: '2m' }],
  ['cpu_iowait', { raise: 50, clear: 30, hold: '15m' }],
  ['temperature', { raise: 90, clear: 85, hold: '5m' }],
] as const;

/** The holds of a limit that names none. */
export const HOLDS = { hold: '1m', clear_hold: '1m' } as const;

export const LEVELS = {
  cpu: { medium: 25, high: 75 },
  memory: { medium: 80, high: 90 },
  swap: { medium: 80, high: 90 },
  disk: { medium: 80, high: 90 },
} as const;
