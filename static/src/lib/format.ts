/**
 * Formats numbers, sizes and times for display. Sentences belong in `messages`.
 *
 * Measurements have a fixed precision, so that neighbouring values line up: use the function of
 * their quantity, such as `percentage`, or `alike` for a group of values in any unit. `amount` is
 * for a value that stands alone and must keep its digits, such as a threshold.
 */

/** The non-breaking space between a number and its unit. */
const SPACE = '\u00a0';

/** The units that get a prefix. Rates use powers of ten, as is usual for networks. */
const SCALES = new Map([
  ['B', { base: 1024, units: ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'] }],
  ['B/s', { base: 1000, units: ['B/s', 'kB/s', 'MB/s', 'GB/s', 'TB/s'] }],
]);

/** `1,234` */
export function count(value: number): string {
  return String(value).replace(/\B(?=(\d{3})+$)/g, ',');
}

/** Stands for a missing value. */
const NONE = '–';

/**
 * Formats a number with `decimals` decimals. A value below 10 gets more if it needs them for three
 * significant digits, so that 0.004 does not read as 0.
 */
export function number(value: number, decimals: number): string {
  if (!Number.isFinite(value)) return NONE;
  if (Math.abs(value) >= 10) return value.toFixed(decimals);
  const rounded = Number(value.toPrecision(3));
  const padded = rounded.toFixed(decimals);
  return Number(padded) === rounded ? padded : String(rounded);
}

/** Formats a number with exactly `decimals` decimals. Only zero reads as zero: 0.04 is `<0.1`. */
function fixed(value: number, decimals: number): string {
  const smallest = 10 ** -decimals;
  if (value > 0 && value < smallest / 2) return `<${smallest.toFixed(decimals)}`;
  return value.toFixed(decimals).replace(/^\d+/, (whole) => count(Number(whole)));
}

/** One decimal below 100, none above. */
const short = (value: number) => fixed(value, value < 99.95 ? 1 : 0);

/** Returns the divisor and the unit that keep a size or rate short. Other units stay as they are. */
function scaleOf(value: number, symbol: string): [divisor: number, unit: string] {
  const { base, units } = SCALES.get(symbol) ?? { base: 1, units: [symbol] };
  let power = 0;
  while (value / base ** power >= base - 0.5 && power < units.length - 1) power += 1;
  return [base ** power, units[power] ?? symbol];
}

/** Writes a value with its sign and its scaled unit. `digits` decides the precision. */
function withUnit(value: number, symbol: string, digits: (scaled: number) => string): string {
  if (!Number.isFinite(value)) return NONE;
  if (value < 0) return `−${withUnit(-value, symbol, digits)}`;
  const [divisor, unit] = scaleOf(value, symbol);
  // Fractions of a byte are noise. Like the server's texts, `1023 B` has no separator.
  const text = SCALES.has(unit) ? fixed(value, 0).replace(',', '') : digits(value / divisor);
  return ['', '%', '/s'].includes(unit) ? text + unit : text + SPACE + unit;
}

/**
 * Returns a function that writes all `values` of one legend or row with the same decimals. The
 * largest value decides: 0.34% and 0.02% have two decimals, and 17.3% and 0.3% have one.
 */
export function alike(values: readonly number[], symbol = ''): (value: number) => string {
  const decimals = SCALES.has(symbol) ? 1 : decimalsFor(values.filter(Number.isFinite), symbol);
  return (value) => withUnit(value, symbol, (scaled) => fixed(scaled, decimals));
}

function decimalsFor(values: readonly number[], symbol: string): number {
  const largest = Math.max(0, ...values.map(Math.abs));
  if (symbol === '%') return largest > 0 && largest < 1 ? 2 : 1;
  if (values.every(Number.isInteger)) return 0;
  // Three significant digits, or two below 1.
  const magnitude = Math.floor(Math.log10(largest));
  return Math.min(12, Math.max(0, (largest < 1 ? 1 : 2) - magnitude));
}

/** `17.3%`, `7.0%`, `<0.1%` */
export function percentage(value: number): string {
  return withUnit(value, '%', (one) => fixed(one, 1));
}

/** `39%`, `<1%` */
export function wholePercentage(value: number): string {
  return withUnit(value, '%', (one) => fixed(one, 0));
}

/** `6.2 / 15.6 GiB`, both in the total's unit. */
export function usedOfTotal(usedBytes: number, totalBytes: number): string {
  return `${short(usedBytes / scaleOf(totalBytes, 'B')[0])} / ${bytes(totalBytes)}`;
}

/** Load average: `0.42`, `12.30`. */
export function load(value: number): string {
  return withUnit(value, '', (one) => fixed(one, 2));
}

/** `0.4 s`, `3 s`, `2 min`, `5 h`, `3 d`; a time in the future has the age 0. */
export function age(milliseconds: number): string {
  const seconds = Math.max(0, milliseconds) / 1000;
  // Truncated, not rounded: 59.9 s is not yet a minute, and 0.99 s must not read "1.0".
  if (seconds < 1) return `${(Math.floor(seconds * 10) / 10).toFixed(1)}${SPACE}s`;
  if (seconds < 60) return `${Math.floor(seconds)}${SPACE}s`;
  if (seconds < 3_600) return `${Math.floor(seconds / 60)}${SPACE}min`;
  if (seconds < 86_400) return `${Math.floor(seconds / 3_600)}${SPACE}h`;
  return `${Math.floor(seconds / 86_400)}${SPACE}d`;
}

/** An interval: `250 ms`, `1 s`, `1.5 s`, `2 min`. */
export function duration(milliseconds: number): string {
  if (milliseconds < 1_000) return `${number(milliseconds, 0)}${SPACE}ms`;
  if (milliseconds < 60_000) return `${Number(number(milliseconds / 1_000, 1))}${SPACE}s`;
  return age(milliseconds);
}

/** Writes a duration from the settings like all others: `1h30m` is `1 h 30 min`. Other text stays. */
export function typedDuration(text: string): string {
  if (!/^([\d.]+ ?(ms|[smhd]) ?)+$/.test(text)) return text;
  return text
    .replace(/([\d.]+) ?(ms|\w) ?/g, '$1 $2 ')
    .replaceAll(' m ', ' min ')
    .trim();
}

/** A long duration in a suitable unit: `25 min`, `2.5 h`, `12 d`. */
export function seconds(value: number): string {
  const [size, symbol] =
    value < 7_200 ? [60, 'min'] : value < 172_800 ? [3_600, 'h'] : [86_400, 'd'];
  return `${DECIMAL.format(Math.round((value / size) * 10) / 10)}${SPACE}${symbol}`;
}

/** How long a state has lasted, such as an outage: `12 s`, `90 min`, `2.5 h`. */
export function length(milliseconds: number): string {
  const minutes = Math.floor(milliseconds / 60_000);
  return minutes < 1 ? age(milliseconds) : seconds(minutes * 60);
}

/** `512 B`, `6.2 GiB` */
export const bytes = (value: number): string => withUnit(value, 'B', short);

/** How often something happens: `0.4/s`, `85.5/s`, `1,234/s`. */
export const perSecond = (value: number): string => withUnit(value, '/s', short);

/** `840 B/s`, `12.4 MB/s` */
export const rate = (bytesPerSecond: number): string => withUnit(bytesPerSecond, 'B/s', short);

/** `54 °C` */
export const temperature = (celsius: number): string =>
  withUnit(celsius, '°C', (one) => fixed(one, 0));

/** A value with any unit, or none: `1,234 jobs`, `0.25 s`, `93%`. Bytes and rates are scaled. */
export function amount(value: number, symbol = ''): string {
  const isMeasured = SCALES.has(symbol) || symbol === '/s';
  return withUnit(value, symbol, (one) => {
    if (one < 10) return number(one, isMeasured ? 1 : 0);
    return isMeasured ? short(one) : DECIMAL.format(one);
  });
}

/**
 * Formats a measured time, rounded because further digits are noise: `1.2 ms`, `42 ms`, `1,250 ms`,
 * `0.04 ms`.
 */
export function milliseconds(value: number): string {
  return amount(value >= 10 ? Math.round(value) : Number(value.toPrecision(2)), 'ms');
}

const DECIMAL = new Intl.NumberFormat('en', { maximumFractionDigits: 2 });

/** Every time of day has this format, as in notifications and schedules: `03:05`. */
export const CLOCK = { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' } as const;
export const SECONDS = { ...CLOCK, second: '2-digit' } as const;
export const DAY = { day: 'numeric', month: 'short' } as const;

const LOCAL = new Intl.DateTimeFormat(undefined, { ...DAY, year: 'numeric', ...SECONDS });

/** Stands for a time outside the range of `Date`, which the browser's formatters would throw on. */
const NO_DATE = '–';

/** A time in the time zone and language of this browser. */
export function localTime(timeMs: number): string {
  return iso(timeMs) === undefined ? NO_DATE : LOCAL.format(timeMs);
}

/** The time of day, with the date unless it is today: `14:03:12`. */
export function recentTime(timeMs: number, nowMs: number): string {
  const time = new Date(timeMs);
  const isToday = time.toDateString() === new Date(nowMs).toDateString();
  return isToday ? time.toLocaleTimeString(undefined, SECONDS) : localTime(timeMs);
}

/** `2026-11-20 19:45:03 UTC` */
export function utcTime(timeMs: number): string {
  return iso(timeMs)?.replace(/T(.{8}).*/, ' $1 UTC') ?? NO_DATE;
}

/** The `datetime` attribute of a `<time>`; `undefined` outside the range of `Date`. */
export function iso(timeMs: number): string | undefined {
  const date = new Date(timeMs);
  return Number.isNaN(date.getTime()) ? undefined : date.toISOString();
}
