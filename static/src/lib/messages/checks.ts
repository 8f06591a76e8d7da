/** Defines the texts of the Checks view and of a check's page. */

import {
  passing,
  locationsWithProblems,
  VERDICTS,
  isWaiting,
  type Certificate,
  type CheckState,
} from '../checks/checks';
import { hostTitle } from '../fleet/display-names.svelte';
import * as format from '../format';
import type { Check, CheckLocation, CheckResult, Vote } from '../generated';
import { PAUSED, withoutStop } from './common';

export const VOTE_NAMES: Readonly<Record<Vote | CheckState, string>> = {
  up: 'Up',
  down: 'Down',
  cut_off: 'No connectivity',
  unknown: 'Unknown',
  waiting: 'Waiting',
  paused: PAUSED,
};

export const SLOW = 'Slow';

export const NEVER_PASSED = {
  badge: 'Never passed',
  notice:
    'This check has not passed yet. Until it does, its failures are not counted as an outage.',
} as const;

export const IN_MAINTENANCE = 'In maintenance';

export const HEADINGS = {
  select: 'Selected',
  actions: 'Actions',
  state: 'State',
  name: 'Check',
  since: 'For',
  locations: 'Locations',
  location: 'Location',
  results: 'Latest results',
  response: 'Response',
  interval: 'Interval',
  loss: 'Packet loss',
  certificate: 'Certificate',
} as const;

/** `2 of 3 up` */
export const locationsPassing = (check: Check) =>
  `${passing(check).length} of ${check.places.length} up`;

/** `Down from fra: refused` */
function describeLocation({ host, vote, text }: CheckLocation): string {
  const location = hostTitle(host);
  if (vote === 'cut_off') return `${location} has no connectivity`;
  const what = vote === 'down' ? 'Down' : vote === 'up' ? 'Warning' : 'No result';
  return `${what} from ${location}${text === undefined ? '' : `: ${text}`}`;
}

export const responseTime = (timeMs: number | undefined): string =>
  timeMs === undefined ? '' : format.milliseconds(timeMs);

/** Formats the duration of a check or a job, which can take hours: `42 ms`, `3.5 s`, `25 min`. */
export function runTime(timeMs: number | undefined): string {
  if (timeMs === undefined || timeMs < 1_000) return responseTime(timeMs);
  return timeMs < 60_000 ? format.duration(timeMs) : format.seconds(timeMs / 1_000);
}

export const RESULTS = {
  label: (check: string) => `Latest results of ${check}`,
  /** `Up, 42 ms` */
  one: ({ verdict, duration_ms }: CheckResult) =>
    [VOTE_NAMES[verdict], runTime(duration_ms)].filter(Boolean).join(', '),
  /** `2 down, 28 up` */
  all: (results: readonly CheckResult[]) =>
    VERDICTS.map((one) => [results.filter(({ verdict }) => verdict === one).length, one] as const)
      .flatMap(([count, verdict]) => (count > 0 ? `${count} ${verdict}` : []))
      .join(', ') || 'No results yet',
} as const;

/** Why a check is not up, or else the problem of its worst location; empty when all pass. */
export function causeOf(check: Check): string {
  if (check.is_paused || isWaiting(check)) return '';
  if (check.cause !== undefined) return check.cause;
  const [worst, ...others] = locationsWithProblems(check);
  if (worst === undefined || (check.verdict !== 'up' && worst.text === undefined)) return '';
  if (check.places.length === 1 && worst.text !== undefined) return worst.text;
  return describeLocation(worst) + (others.length > 0 ? ` (and ${others.length} more)` : '');
}

/** A result's text without the command at its end, which is then shown with a Copy button. */
export const withoutCommand = (text = '', command = ''): string =>
  text.endsWith(command) ? text.slice(0, text.length - command.length) : text;

/** `61 d left`, `5 h left`, `expired 2 d ago` */
export function certificateLeft({ days }: Pick<Certificate, 'days'>): string {
  const time = format.age(Math.abs(days) * 86_400_000);
  return days < 0 ? `expired ${time} ago` : `${time} left`;
}

export const DOMAINS = {
  valid: 'Valid',
  renew: 'Renew',
  unconfirmed: 'Unconfirmed',
  heading: 'Registered until',
  /** The day in UTC, which registries and typed dates use. */
  day: (expiresMs: number) =>
    new Date(expiresMs).toLocaleDateString(undefined, {
      ...format.DAY,
      year: 'numeric',
      timeZone: 'UTC',
    }),
  left: (expiresMs: number, nowMs: number) =>
    certificateLeft({ days: (expiresMs - nowMs) / 86_400_000 }),
} as const;

export const RENEW = 'The certificate expires soon.';

/** Explains how many locations must fail before the check is down. */
export function agreement({ places: locations, places_needed: needed }: Check): string {
  if (needed === undefined)
    return 'The check is down when it fails from most of the reporting locations.';
  const rule = `The check is down when it fails from ${needed} ${needed === 1 ? 'location' : 'locations'}.`;
  return needed > locations.length
    ? `${rule} It has only ${locations.length}, so it is never down.`
    : rule;
}

export const since = (sinceMs: number, nowMs: number) => `for ${format.length(nowMs - sinceMs)}`;

export const ALL = {
  heading: 'Checks',
  search: 'Search checks',
  period: 'History shown',
  caption: 'All checks, problems first',
  attention: 'Needs attention',
  ungrouped: 'Other',
  list: 'these checks',
  moreActions: 'More actions',
  import: 'Import…',
  download: 'Download as CSV',
  responseTimes: 'response times',
  listed: (shown: number, total: number) =>
    `${format.count(shown)} of ${format.count(total)} shown`,
  more: 'Show more',
} as const;

export const NO_SERVER = 'Checks appear here as soon as the dashboard is connected to the server.';

export const NOT_LIVE = 'The dashboard is not receiving results, so it shows no check as up.';

export const failed = (message: string | undefined) =>
  `The checks could not be loaded: ${withoutStop(message ?? 'the server cannot be reached')}.`;

export const NO_CHECKS = {
  heading: 'No checks yet',
  text: 'A check watches a website, port, DNS record or ping, and alerts you when it goes down. A job, such as a backup, alerts you when it fails or is late.',
  manual: 'Read about checks',
} as const;

export const BY_FILE = {
  text: 'An admin can add a check in the dashboard, or put these two lines into /etc/resources/checks.toml on the host that should run it:',
  command: '[check.shop]\nurl = "https://shop.example.com/health"',
  after:
    'The checker reloads the file when it changes. With “resources up”, pass your file with --checks FILE.',
} as const;

export const NO_MATCH = { heading: 'No check matches', action: 'Show all checks' } as const;

export const ONE = {
  back: 'All checks',
  from: 'checked from',
  id: (name: string) => `ID: ${name}`,
  past: 'Past alerts',
  gone: 'No location runs a check with this name.',
  locationsCaption: 'The latest result from each location',
  locationsCsv: 'current state',
  print: 'Print',
  charts: 'Response time',
  byPhase: 'Response time by phase',
  phases: (location: string) => `Phases from ${location}`,
  onlySome: (shown: number, total: number) => `The chart shows ${shown} of ${total} locations.`,
} as const;
