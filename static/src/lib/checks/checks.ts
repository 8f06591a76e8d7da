/**
 * Derives a check's summary values from its locations, and sorts and searches checks. A location is
 * a host that runs the check, and its "vote" is its latest result. The API calls locations
 * `places`. The functions have no side effects.
 */

import type { Tone } from '../../ui/tone';
import { wordsTest } from '../filter/search-words';
import { sortByName } from '../fleet/names';
import type { Check, CheckLocation, Verdict, Vote } from '../generated';

/** The worst first. */
export const VERDICTS = ['down', 'unknown', 'up'] as const satisfies Verdict[];

/** The worst first. */
export const VOTE_TONES: Readonly<Record<Vote, Tone>> = {
  down: 'bad',
  cut_off: 'warning',
  unknown: 'unknown',
  up: 'good',
};

/**
 * The check as shown while no results arrive: a stale failure stays, but a stale "up" is unknown.
 */
export function lastKnown(check: Check): Check {
  const locations = check.places.map((location): CheckLocation =>
    location.vote === 'up' ? { ...withoutSince(location), vote: 'unknown' } : location,
  );
  return check.verdict === 'up'
    ? { ...withoutSince(check), verdict: 'unknown', places: locations }
    : { ...check, places: locations };
}

function withoutSince<T extends { since_ms?: number }>(dated: T): T {
  const copy = { ...dated };
  delete copy.since_ms;
  return copy;
}

export const titleOf = (check: Check): string => check.display_name ?? check.name;

export const passing = ({ places: locations }: Check): CheckLocation[] =>
  locations.filter(({ vote }) => vote === 'up');

/**
 * The locations that fail or have a warning, worst first. If a passing location has a `text`, that
 * text is a warning.
 */
export function locationsWithProblems({ places: locations }: Check): CheckLocation[] {
  const order = Object.keys(VOTE_TONES);
  return locations
    .filter(({ vote, text }) => vote !== 'up' || text !== undefined)
    .sort((a, b) => order.indexOf(a.vote) - order.indexOf(b.vote));
}

/** Whether at least half of the passing locations are slow. */
export function isSlow(locations: readonly CheckLocation[]): boolean {
  const up = locations.filter(({ vote }) => vote === 'up');
  const slow = up.filter(({ cause_code }) => cause_code === 'slow').length;
  return slow > 0 && 2 * slow >= up.length;
}

/**
 * The median response time of the passing locations. The duration of a failed attempt only measures
 * a refusal or a timeout.
 */
export function responseMs(check: Check): number | undefined {
  const times = passing(check)
    .flatMap(({ duration_ms }) => duration_ms ?? [])
    .sort((a, b) => a - b);
  const [lower, upper] = [times[(times.length - 1) >> 1], times[times.length >> 1]];
  return lower === undefined || upper === undefined ? undefined : (lower + upper) / 2;
}

export interface Certificate {
  readonly days: number;
  readonly needsRenewal: boolean;
}

/** The certificate that expires first. Locations can see different ones during a roll-out. */
export function certificateOf(locations: readonly CheckLocation[]): Certificate | undefined {
  const days = locations.flatMap(({ certificate_days }) => certificate_days ?? []);
  const needsRenewal = locations.some((location) => location.needs_renewal);
  return days.length === 0 ? undefined : { days: Math.min(...days), needsRenewal };
}

/** Whether a check is a new job whose first run is not due yet. Nothing is wrong with it. */
export const isWaiting = ({ job, verdict }: Check): boolean =>
  verdict === 'unknown' && job?.next_ms !== undefined && job.pinged_ms === undefined;

/** The states by which checks are shown, counted and filtered, the worst first. */
export const CHECK_STATES = ['down', 'unknown', 'waiting', 'paused', 'up'] as const;
export type CheckState = (typeof CHECK_STATES)[number];

export const STATE_TONES = { ...VOTE_TONES, waiting: 'unknown', paused: 'unknown' } as const;

export const stateOf = (check: Check): CheckState =>
  check.is_paused ? 'paused' : isWaiting(check) ? 'waiting' : check.verdict;

/** Whether a target is a whole web address. In a shortened one, `…` stands for a secret. */
export const isLink = (target: string): boolean => /^https?:\/\/[^\s…]+$/.test(target);

const HEALTHY_RANK = 5;

function rank(check: Check): number {
  if (check.verdict === 'down') return check.in_maintenance ? 1 : 0;
  if (check.is_paused || isWaiting(check)) return HEALTHY_RANK;
  if (check.verdict !== 'up') return 2;
  if (locationsWithProblems(check).length > 0) return 3;
  const needsRenewal = check.domain?.needs_renewal ?? certificateOf(check.places)?.needsRenewal;
  return needsRenewal ? 4 : HEALTHY_RANK;
}

export const needsAttention = (check: Check): boolean => rank(check) < HEALTHY_RANK;

/**
 * Sorts checks: down, unknown, up with a problem at some location, and up with a certificate to
 * renew. Healthy checks, paused ones and new jobs follow by group, with ungrouped ones last.
 */
export function worstFirst(checks: readonly Check[]): Check[] {
  const groups = sortByName([...new Set(checks.flatMap(({ group }) => group ?? []))], String);
  const positions = new Map(groups.map((group, position) => [group, position]));
  const positionOf = (check: Check) =>
    rank(check) + (needsAttention(check) ? 0 : (positions.get(check.group ?? '') ?? groups.length));
  return sortByName(checks, titleOf)
    .map((check) => ({ check, position: positionOf(check) }))
    .sort((a, b) => a.position - b.position)
    .map(({ check }) => check);
}

/** The checks that match `text` by their names, group, cause, schedule, locations or targets. */
export function found(checks: readonly Check[], text: string): Check[] {
  const matches = wordsTest(text);
  return checks.filter(({ name, display_name, group, cause, job, places: locations }) => {
    const locationTexts = locations.flatMap(({ host, target, text }) => [host, target, text]);
    return matches([name, display_name, group, cause, job?.schedule, ...locationTexts]);
  });
}

/** The distinct targets that the locations check; usually just one. */
export const targetsOf = ({ places: locations }: Check): string[] => [
  ...new Set(locations.flatMap(({ target }) => target ?? [])),
];

/** Up to `max` locations for a chart, in their order. The `chosen` one is always among them. */
export function drawnLocations(hosts: readonly string[], chosen: string, max: number): string[] {
  const first = hosts.slice(0, max);
  return first.includes(chosen) ? first : [...first.slice(0, max - 1), chosen];
}

/** The keys of the two headings in the list that are no groups. No group has a line break. */
export const ATTENTION = '\nattention';
export const UNGROUPED = '\nungrouped';
