/** Describes the size and retention of history, and the samples that it left out. */

import * as format from '../format';
import type { HistoryExtent, LeftOut, SkippedValues, TierExtent } from '../generated';
import { withoutStop } from './common';
import { describeDuration } from './host-page';

/** The fields that the dashboard shows from `GET /api/v1/history`, while history is on. */
export interface HistoryReport extends HistoryExtent {
  readonly database_bytes: number;
  readonly growth_bytes_per_day?: number;
}

export const HISTORY = {
  heading: 'History',
  failed: (reason: string) => `The size of history could not be read: ${withoutStop(reason)}.`,
} as const;

export type Fact = readonly [name: string, value: string];

const TIERS: Readonly<Partial<Record<string, string>>> = {
  raw: 'Raw samples',
  '10s': '10-second averages',
  '1m': '1-minute averages',
  '1h': 'Hourly averages',
};

export function historyFacts(report: HistoryReport): Fact[] {
  const { database_bytes, growth_bytes_per_day, max_bytes, migrated_percentage, tiers } = report;
  const facts: Fact[] = [
    ['Size', format.bytes(database_bytes)],
    ['Growth', growth(growth_bytes_per_day)],
    ['Size limit', max_bytes === undefined ? 'none' : format.bytes(max_bytes)],
    ...tiers.map((tier): Fact => [TIERS[tier.tier] ?? tier.tier, reach(tier)]),
  ];
  if (migrated_percentage !== undefined) {
    facts.push(['Migration', `${migrated_percentage}% done; it runs in the background`]);
  }
  return facts;
}

function growth(bytesPerDay: number | undefined): string {
  return bytesPerDay === undefined ? 'not known yet' : `${format.amount(bytesPerDay, 'B')} a day`;
}

function reach({ kept_ms, since_ms }: TierExtent): string {
  const kept = `kept for ${describeDuration(kept_ms)}`;
  return since_ms === undefined ? kept : `${kept}, but only since ${format.localTime(since_ms)}`;
}

const ABOVE_LIMIT =
  'History exceeds its size limit, and the remaining data is too recent to delete. Raise --history-max-size, or store fewer hosts or metrics.';

const CAUSES: Readonly<Record<LeftOut['reason'], string>> = {
  too_many_hosts: 'too many hosts are sending. Raise --max-hosts.',
  impossible_time:
    'the timestamp is more than a day in the future, or older than the retention period. Check the clocks of the host and the server.',
  too_many_values:
    'a sample or a list has too many values, or a name is too long. Send fewer items or columns, or shorter names.',
};

const valueNames = (first: string, count: number) =>
  count > 1 ? `${first} and ${format.count(count - 1)} more` : first;

/** Describes each problem of history, with its cause and its remedy. */
export function historyProblems({ is_above_limit, left_out }: HistoryExtent): string[] {
  return [...(is_above_limit ? [ABOVE_LIMIT] : []), ...left_out.map(leftOut)];
}

function leftOut({ host, reason, resource, count }: LeftOut): string {
  const samples = `${format.count(count)} ${count === 1 ? 'sample' : 'samples'}`;
  const what = resource === undefined ? samples : valueNames(resource, count);
  return `History skipped ${what} from ${host}: ${CAUSES[reason]}`;
}

/** The notice about skipped values on the page of the host that sent them. */
export function skippedValues({ resource, count }: SkippedValues): string {
  return `History does not store ${valueNames(resource, count)}: ${CAUSES.too_many_values}`;
}
