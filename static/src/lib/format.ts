/** Formats numbers, sizes and times for display. Sentences belong in `messages`. */

/** The non-breaking space between a number and its unit. */
const SPACE = '\u00a0';

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'] as const;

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

/** Appends the unit, unless the value is missing. */
const withUnit = (digits: string, unit: string) => (digits === NONE ? NONE : digits + unit);

/** `17.3%`, `7.0%`, `0.004%`: with a decimal, so that a column of them lines up. */
export function percentage(value: number): string {
  return withUnit(number(value, 1), '%');
}

/** `39%`, `0.4%` */
export function wholePercentage(value: number): string {
  return withUnit(number(value, 0), '%');
}

/** `6.2 / 15.6 GiB`. Both use the total's unit, unless the used size would be below 0.1 in it. */
export function usedOfTotal(usedBytes: number, totalBytes: number): string {
  const used = usedBytes / 1024 ** bytePower(totalBytes);
  return `${used > 0 && used < 0.1 ? bytes(usedBytes) : threeDigits(used)} / ${bytes(totalBytes)}`;
}

/** Load average: `0.42`, `12.3`, `128`. */
export function load(value: number): string {
  return value < 10 ? number(value, 2) : threeDigits(value);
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

/** A long duration in a suitable unit: `25 min`, `2.5 h`, `12 d`. */
export function seconds(value: number): string {
  const [size, symbol] =
    value < 7_200 ? [60, 'min'] : value < 172_800 ? [3_600, 'h'] : [86_400, 'd'];
  return `${DECIMAL.format(Math.round((value / size) * 10) / 10)}${SPACE}${symbol}`;
}

/** `512 B`, `6.2 GiB` */
export function bytes(value: number): string {
  const power = bytePower(value);
  const scaled = value / 1024 ** power;
  return `${power === 0 ? number(scaled, 0) : threeDigits(scaled)}${SPACE}${unit(power)}`;
}

/** How often something happens: `0.4/s`, `85.5/s`, `1,234/s`. */
export function perSecond(value: number): string {
  return `${value >= 99.95 ? count(Math.round(value)) : number(value, 1)}/s`;
}

const RATE_UNITS = ['B/s', 'kB/s', 'MB/s', 'GB/s', 'TB/s'] as const;

/** Bytes per second in powers of ten, as networks are measured: `840 B/s`, `12.4 MB/s`. */
export function rate(bytesPerSecond: number): string {
  let scaled = bytesPerSecond;
  let power = 0;
  while (scaled >= 999.5 && power < RATE_UNITS.length - 1) {
    scaled /= 1_000;
    power += 1;
  }
  const digits = power === 0 ? number(scaled, 0) : threeDigits(scaled);
  return `${digits}${SPACE}${RATE_UNITS[power] ?? 'B/s'}`;
}

/** `54 °C` */
export function temperature(celsius: number): string {
  return withUnit(number(celsius, 0), `${SPACE}°C`);
}

/** A value with any unit, or none: `1,234 jobs`, `0.25 s`, `93%`. Bytes and rates are scaled. */
export function amount(value: number, symbol = ''): string {
  if (value < 0) return `−${amount(-value, symbol)}`;
  if (symbol === 'B') return bytes(value);
  if (symbol === 'B/s') return rate(value);
  if (symbol === '/s') return perSecond(value);
  const digits = value >= 10 ? DECIMAL.format(value) : number(value, 0);
  return symbol === '' || symbol === '%' ? digits + symbol : digits + SPACE + symbol;
}

/**
 * Formats a measured time, rounded because further digits are noise: `1.2 ms`, `42 ms`, `1,250 ms`,
 * `0.04 ms`.
 */
export function milliseconds(value: number): string {
  return amount(value >= 10 ? Math.round(value) : Number(value.toPrecision(2)), 'ms');
}

const DECIMAL = new Intl.NumberFormat('en', { maximumFractionDigits: 2 });

const LOCAL = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'medium' });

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
  return isToday ? time.toLocaleTimeString() : localTime(timeMs);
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

function bytePower(bytes: number): number {
  let power = 0;
  while (bytes >= 1024 && power < BYTE_UNITS.length - 1) {
    bytes /= 1024;
    power += 1;
  }
  return power;
}

function unit(power: number): string {
  return BYTE_UNITS[power] ?? 'B';
}

/** One decimal below 100, none above. */
function threeDigits(value: number): string {
  return number(value, value < 99.95 ? 1 : 0);
}
