/** The words of the view of all checks, and of the page of one. */

import { passing, troubled, type Certificate } from '../checks/checks';
import * as format from '../format';
import type { Check } from '../generated/Check';
import type { CheckPlace } from '../generated/CheckPlace';
import type { Vote } from '../generated/Vote';
import { checks, withoutStop } from './common';

export const VOTE_WORDS: Readonly<Record<Vote, string>> = {
  up: 'Up',
  down: 'Down',
  cut_off: 'Cut off',
  unknown: 'Unknown',
};

export const IN_MAINTENANCE = 'In maintenance';

export const HEADINGS = {
  state: 'State',
  name: 'Check',
  since: 'Since',
  places: 'Places',
  place: 'Place',
  target: 'Target',
  response: 'Response',
  loss: 'Loss',
  certificate: 'Certificate',
} as const;

/** `2 of 3 pass` */
export function placesPassing(check: Check): string {
  const count = passing(check).length;
  return `${count} of ${check.places.length} ${count === 1 ? 'passes' : 'pass'}`;
}

/** `Fails at fra: refused` */
function atPlace({ host, vote, text }: CheckPlace): string {
  if (vote === 'cut_off') return `${host} is cut off`;
  const what = vote === 'down' ? 'Fails at' : vote === 'up' ? 'Warning at' : 'No result from';
  return text === undefined ? `${what} ${host}` : `${what} ${host}: ${text}`;
}

/** Why a check is not up, or else the worst of its places; empty when all pass. */
export function causeOf(check: Check): string {
  if (check.cause !== undefined) return check.cause;
  const [worst, ...others] = troubled(check);
  if (worst === undefined || (check.verdict !== 'up' && worst.text === undefined)) return '';
  return atPlace(worst) + (others.length > 0 ? ` (and ${others.length} more)` : '');
}

/** `61 d left`, `5 h left`, `expired 2 d ago` */
export function certificateLeft({ days }: Certificate): string {
  const time = format.age(Math.abs(days) * 86_400_000);
  return days < 0 ? `expired ${time} ago` : `${time} left`;
}

export const RENEW = 'Less than a tenth of its lifetime is left.';

/** The rule by which the places of a check agree. */
export function agreement({ places, places_needed: needed }: Check): string {
  if (needed === undefined) {
    return places.length === 1
      ? 'One place makes this check, and decides alone.'
      : 'The check is down when more than half of the places that are heard say so.';
  }
  const rule = `The check is down when ${needed} ${needed === 1 ? 'place says' : 'places say'} so.`;
  return needed > places.length
    ? `${rule} It has only ${places.length}, so it is never down.`
    : rule;
}

export const ALL = {
  heading: 'Checks',
  text: 'Whether your services answer, as seen from each place that checks them.',
  states: 'Show checks by state',
  search: 'Search checks',
  placeholder: 'Name, place, cause or -not',
  caption: 'All checks, the worst first',
  listed: (shown: number, total: number) =>
    `${shown < total ? `${format.count(shown)} of ` : ''}${checks(total)}`,
  more: 'Show more',
} as const;

export const NO_SERVER = 'Checks appear here as soon as the page is connected to the server.';

export const NOT_LIVE = 'The page is not live, so it cannot say that a check is up.';

export const failed = (sentence: string | undefined) =>
  `The checks could not be loaded: ${withoutStop(sentence ?? 'the server cannot be reached')}.`;

export const NO_CHECKS = {
  heading: 'No checks yet',
  text: 'Write these two lines into /etc/resources/checks.toml on the machine that should check:',
  command: '[check.shop]\nurl = "https://shop.example.com/health"',
  after:
    'The checker reads the file when it changes. With “resources up”, name your file with --checks FILE. For a second place, use the same name there.',
};

export const NO_CHECKS_ASK =
  'An admin can add one here. Or write these two lines into /etc/resources/checks.toml on the machine that should check:';

export const NO_MATCH = {
  heading: 'No check matches',
  text: 'The filters above hide all checks.',
  action: 'Show all checks',
};

export const ONE = {
  back: 'All checks',
  since: (sinceMs: number, nowMs: number) => `for ${format.age(nowMs - sinceMs)}`,
  silence: 'Silence…',
  maintenance: 'Plan maintenance…',
  past: 'Past alerts of this check',
  gone: 'No place makes a check of this name. Its uptime is shown if it had results before.',
  placesCaption: 'The last result at each place',
  charts: 'Response time',
  duration: 'By place',
  phases: (place: string) => `Phases at ${place}`,
  phasesAt: 'Phases at',
  onlySome: (shown: number, total: number) => `The chart shows ${shown} of ${total} places.`,
} as const;
