/**
 * Derives a host's state, which says whether it is OK and otherwise what is wrong. The functions
 * have no side effects.
 */

import type { Tone } from '../../ui/tone';
import { levelOfAlert } from '../alerts/colour';
import { isDormant } from '../alerts/recurrence';
import type { AlertEntry } from '../generated';
import type { Grade } from './levels';
import type { Store } from './store';

/**
 * The tone (colour and shape) of each state. A state is a host's grade, refined by its cause: the
 * grades HIGH and MEDIUM become `high` and `medium` if resource usage causes them, and otherwise
 * `failed` and `warning`.
 */
export const STATE_TONES = {
  offline: 'bad',
  failed: 'bad',
  high: 'high',
  highOrFailed: 'high',
  unknown: 'unknown',
  paused: 'unknown',
  warning: 'warning',
  medium: 'warning',
  ok: 'good',
} as const satisfies Record<string, Tone>;

export type HostState = keyof typeof STATE_TONES;

/** The state for a group of hosts that have the same grade for different causes. */
export const GRADE_STATES: Readonly<Record<Grade, HostState>> = {
  OFFLINE: 'offline',
  HIGH: 'highOrFailed',
  UNKNOWN: 'unknown',
  MEDIUM: 'warning',
  LOW: 'ok',
};

const RESOURCE_KINDS: readonly AlertEntry['kind'][] = ['level', 'flapping', 'filling', 'unusual'];

export const isAboutResource = ({ kind }: AlertEntry): boolean => RESOURCE_KINDS.includes(kind);

/** Returns the active alerts of a host. */
export type AlertsOf = (host: string) => readonly AlertEntry[];

export function stateOf(store: Store, index: number, grade: Grade, alertsOf: AlertsOf): HostState {
  const { host = '', items } = store.info(index) ?? {};
  if (grade === 'UNKNOWN' && store.paused.has(host)) return 'paused';
  // `Infinity` means that no samples can arrive, because the server or the broker is down. The last
  // sample then does not prove that the host is still OK.
  if (grade === 'LOW' && store.lateCountsFromMs === Infinity) return 'unknown';
  if (grade !== 'HIGH' && grade !== 'MEDIUM') return GRADE_STATES[grade];
  const others = alertsOf(host).filter((alert) => !isAboutResource(alert) && !isDormant(alert));
  if (grade === 'HIGH')
    return others.some((one) => levelOfAlert(one) === grade) ? 'failed' : 'high';
  return others.length > 0 || items?.failed || items?.warning ? 'warning' : 'medium';
}

/**
 * For each grade, the state that all its hosts share, or else the general one in `GRADE_STATES`.
 */
export function sharedStates(
  store: Store,
  indices: Iterable<number>,
  serverNowMs: number,
  alertsOf: AlertsOf,
): Record<Grade, HostState> {
  const found: Partial<Record<Grade, HostState>> = {};
  for (const index of indices) {
    const grade = store.grade(index, serverNowMs);
    if (found[grade] === GRADE_STATES[grade]) continue;
    const state = stateOf(store, index, grade, alertsOf);
    found[grade] = (found[grade] ?? state) === state ? state : GRADE_STATES[grade];
  }
  return { ...GRADE_STATES, ...found };
}
