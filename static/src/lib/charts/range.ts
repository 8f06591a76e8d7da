/**
 * Parses, formats, zooms and moves the time range of charts. The functions have no side effects.
 * All times are by the host's clock.
 *
 * A `TimeRange` is what the user chose, such as the last hour. A `Span` is the start and the end
 * that this choice has at a given moment. The "pinned moment" is a time that the user has marked in
 * the charts.
 */

import { MAX_TIME_MS } from '../generated/constants';

const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/** The preset ranges, which end now, by their names in the URL. */
export const LENGTHS_MS = {
  '5m': 5 * MINUTE_MS,
  '15m': 15 * MINUTE_MS,
  '1h': HOUR_MS,
  '6h': 6 * HOUR_MS,
  '24h': DAY_MS,
  '7d': 7 * DAY_MS,
  '30d': 30 * DAY_MS,
  '1y': 365 * DAY_MS,
  '2y': 730 * DAY_MS,
} as const;

export type Length = keyof typeof LENGTHS_MS;

export const LENGTHS = Object.keys(LENGTHS_MS) as readonly Length[];

/** The range when the URL names none. */
export const DEFAULT_RANGE: TimeRange = { kind: 'last', length: '15m' };

/**
 * The "growing range" is used instead of the default range while a host has less than 15 minutes of
 * data. Its charts begin at the first sample (see `grown`), so they cover more time as samples
 * arrive.
 *
 * This object has the same fields as `DEFAULT_RANGE`. Compare with `===` to tell the two apart.
 */
export const GROWING_RANGE: TimeRange = { kind: 'last', length: '15m' };

/** The name of the growing range in the URL. */
export const GROWING = 'auto';

/** The minimum length of the growing range. */
const FIRST_LENGTH_MS = 30_000;

/**
 * Shortens `span` for the growing range, so that it begins at `firstMs`, the time of the first
 * sample. The result is at least `FIRST_LENGTH_MS` long.
 */
export function grown({ fromMs, toMs }: Span, firstMs: number): Span {
  return { fromMs: Math.max(fromMs, Math.min(firstMs, toMs - FIRST_LENGTH_MS)), toMs };
}

/** The shortest range to zoom to. A shorter one would contain hardly any samples. */
export const MIN_LENGTH_MS = 10_000;

/** From one time up to, but not including, a later one. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A range that always ends now, or one with fixed ends. */
export type TimeRange =
  { readonly kind: 'last'; readonly length: Length } | ({ readonly kind: 'between' } & Span);

/** The URL parameters that describe a range. */
export interface RangeQuery {
  readonly range?: string;
  readonly from?: string;
  readonly to?: string;
}

/** Parses the range in a URL; an invalid one yields the default. */
export function parseRange({ range, from, to }: RangeQuery): TimeRange {
  if (range !== undefined && isLength(range)) return { kind: 'last', length: range };
  if (from !== undefined && to !== undefined) {
    return between(Number(from), Number(to)) ?? DEFAULT_RANGE;
  }
  return DEFAULT_RANGE;
}

/** Parses the pinned moment in a URL; `undefined` if it is invalid. */
export function parseMoment(at: string | undefined): number | undefined {
  return at !== undefined && /^\d+$/.test(at) && Number(at) <= MAX_TIME_MS ? Number(at) : undefined;
}

/** The hour around a moment, but not beyond now. */
export function around(atMs: number, nowMs: number): TimeRange {
  return clampedRange(atMs - HOUR_MS / 2, HOUR_MS, nowMs);
}

/** The default range, or a longer preset if that is needed to show data which is `ageMs` old. */
export function reaching(ageMs: number): TimeRange {
  const length = LENGTHS.find((one) => LENGTHS_MS[one] >= 1.5 * ageMs) ?? '2y';
  return LENGTHS_MS[length] > LENGTHS_MS['15m'] ? { kind: 'last', length } : DEFAULT_RANGE;
}

/** Whether a time is in a span or at one of its ends. */
export function isIn({ fromMs, toMs }: Span, atMs: number): boolean {
  return atMs >= fromMs && atMs <= toMs;
}

export function rangeQuery(range: TimeRange): RangeQuery {
  return range.kind === 'last'
    ? { range: range === GROWING_RANGE ? GROWING : range.length }
    : { from: String(range.fromMs), to: String(range.toMs) };
}

/** A range with fixed ends; `null` when they are invalid. */
export function between(fromMs: number, toMs: number): TimeRange | null {
  const [from, to] = [Math.round(fromMs), Math.round(toMs)];
  const isValid = from >= 0 && to <= MAX_TIME_MS && from < to;
  return isValid ? { kind: 'between', fromMs: from, toMs: to } : null;
}

/** A string that identifies a range, for comparing two ranges. */
export function rangeKey(range: TimeRange): string {
  return range.kind === 'last' ? range.length : `${range.fromMs}-${range.toMs}`;
}

/** The ends of a range at a given time. */
export function spanAt(range: TimeRange, nowMs: number): Span {
  if (range.kind === 'between') return range;
  return { fromMs: nowMs - LENGTHS_MS[range.length], toMs: nowMs };
}

/**
 * Zooms: returns a range that is `factor` times as long as `span`. The time `aroundMs` keeps its
 * position on the screen. The result never ends later than `nowMs`.
 */
export function scaled(span: Span, factor: number, aroundMs: number, nowMs: number): TimeRange {
  const length = span.toMs - span.fromMs;
  const wanted = Math.max(MIN_LENGTH_MS, length * factor);
  const share = Math.min(1, Math.max(0, (aroundMs - span.fromMs) / length));
  return clampedRange(aroundMs - share * wanted, wanted, nowMs);
}

/** Moves a span by the fraction `share` of its length, but not beyond now. */
export function moved(span: Span, share: number, nowMs: number): TimeRange {
  const length = span.toMs - span.fromMs;
  return clampedRange(span.fromMs + share * length, length, nowMs);
}

/**
 * The next longer preset if `factor` is above 1, and otherwise the next shorter one; `null` if
 * there is none, or if the range has fixed ends.
 */
export function neighbour(range: TimeRange, factor: number): TimeRange | null {
  if (range.kind === 'between') return null;
  const length = LENGTHS[LENGTHS.indexOf(range.length) + (factor > 1 ? 1 : -1)];
  return length === undefined ? null : { kind: 'last', length };
}

/** A range selected with the pointer, in either direction; `null` for a click. */
export function selected(oneMs: number, otherMs: number): TimeRange | null {
  const [from, to] = oneMs < otherMs ? [oneMs, otherMs] : [otherMs, oneMs];
  if (to <= from) return null;
  const missing = Math.max(0, MIN_LENGTH_MS - (to - from));
  return between(from - missing / 2, to + missing / 2);
}

function clampedRange(fromMs: number, length: number, nowMs: number): TimeRange {
  const to = Math.min(nowMs, fromMs + length);
  return between(Math.max(0, to - length), to) ?? DEFAULT_RANGE;
}

function isLength(text: string): text is Length {
  return Object.hasOwn(LENGTHS_MS, text);
}
