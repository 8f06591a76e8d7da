import { describe, expect, it } from 'vitest';
import * as format from './format';

const GIB = 1024 ** 3;

/**
 * Replaces the non-breaking space between number and unit, which makes the tests easier to read.
 */
const plain = (text: string) => text.replaceAll('\u00a0', ' ');

describe('count', () => {
  it.each([
    [0, '0'],
    [999, '999'],
    [1_000, '1,000'],
    [1_234_567, '1,234,567'],
  ])('groups %d by thousands', (value, text) => {
    expect(format.count(value)).toBe(text);
  });
});

describe('percentage', () => {
  it('has one decimal', () => {
    expect([0, 0.004, 7, 7.264, 17.26, 100, NaN].map(format.percentage)).toEqual([
      '0.0%',
      '<0.1%',
      '7.0%',
      '7.3%',
      '17.3%',
      '100.0%',
      '–',
    ]);
  });
});

describe('usedOfTotal', () => {
  it.each([
    [6.2 * GIB, 15.6 * GIB, '6.2 / 15.6 GiB'],
    [0.5 * GIB, 512 * GIB, '0.5 / 512 GiB'],
    [300 * 1024 ** 2, 512 * 1024 ** 2, '300 / 512 MiB'],
    [99.96 * GIB, 1_000 * GIB, '100 / 1,000 GiB'],
    [12 * 1024 ** 2, 2_048 * GIB, '<0.1 / 2.0 TiB'],
    [1, 1_000, '1.0 / 1000 B'],
  ])('%d of %d', (used, total, text) => {
    expect(plain(format.usedOfTotal(used, total))).toBe(text);
  });
});

describe('load', () => {
  it('has two decimals', () => {
    expect([0, 0.416, 9.99, 12.34, 128.4].map(format.load)).toEqual([
      '0.00',
      '0.42',
      '9.99',
      '12.34',
      '128.40',
    ]);
  });
});

describe('perSecond', () => {
  it('has one decimal below a hundred', () => {
    expect([0, 85.46, 99.97, 1_234.4].map(format.perSecond)).toEqual([
      '0.0/s',
      '85.5/s',
      '100/s',
      '1,234/s',
    ]);
  });
});

describe('age', () => {
  it.each([
    [-5_000, '0.0 s'],
    [0, '0.0 s'],
    [449, '0.4 s'],
    [999, '0.9 s'],
    [1_000, '1 s'],
    [59_999, '59 s'],
    [60_000, '1 min'],
    [3_599_999, '59 min'],
    [3_600_000, '1 h'],
    [86_400_000, '1 d'],
    [40 * 86_400_000, '40 d'],
  ])('of %d ms', (milliseconds, text) => {
    expect(plain(format.age(milliseconds))).toBe(text);
  });
});

describe('bytes and rates', () => {
  it('are in a unit that keeps them short', () => {
    expect([0, 1_023, 1_536, 16 * GIB].map((value) => plain(format.bytes(value)))).toEqual([
      '0 B',
      '1023 B',
      '1.5 KiB',
      '16.0 GiB',
    ]);
    expect([0, 999, 999.6, 12.44e6, 3e15].map((value) => plain(format.rate(value)))).toEqual([
      '0 B/s',
      '999 B/s',
      '1.0 kB/s',
      '12.4 MB/s',
      '3,000 TB/s',
    ]);
  });
});

it('a time beyond all dates is written as a dash', () => {
  for (const timeMs of [8.7e15, NaN, Infinity]) {
    expect([format.localTime(timeMs), format.utcTime(timeMs)]).toEqual(['–', '–']);
    expect(format.iso(timeMs)).toBeUndefined();
  }
  expect(format.utcTime(253_402_300_799_999)).toBe('9999-12-31 23:59:59 UTC');
});

it('a recent time has a date only when it is of another day', () => {
  const timeMs = new Date(2026, 10, 20, 14, 3, 12).getTime();
  expect(format.recentTime(timeMs, timeMs + 1_000)).not.toContain('2026');
  expect(format.recentTime(timeMs, timeMs + 86_400_000)).toBe(format.localTime(timeMs));
});

it('durations are short', () => {
  expect([250, 1_000, 1_500, 120_000].map((value) => plain(format.duration(value)))).toEqual([
    '250 ms',
    '1 s',
    '1.5 s',
    '2 min',
  ]);
});

describe('amount', () => {
  it.each([
    [1234.567, 'jobs', '1,234.57 jobs'],
    [0.00042, 's', '0.00042 s'],
    [-3, undefined, '−3'],
    [93, '%', '93%'],
    [-2 * GIB, 'B', '−2.0 GiB'],
    [1_500, 'B/s', '1.5 kB/s'],
  ])('writes %d with the unit %s', (value, symbol, text) => {
    expect(plain(format.amount(value, symbol))).toBe(text);
  });
});

it('no small value reads as zero', () => {
  const texts = [
    format.wholePercentage(0.04),
    format.load(0.001234),
    format.perSecond(0.0167),
    format.rate(0.25),
    format.amount(1_290, 'B'),
    format.amount(1.5e-9, 's'),
    format.duration(1_250),
  ];
  expect(texts.map(plain).join(' | ')).toBe(
    '<1% | <0.01 | <0.1/s | <1 B/s | 1.26 KiB | 1.5e-9 s | 1.25 s',
  );
});

it.each([
  ['%', [0.34, 0.627, 0.0233], '0.34% 0.63% 0.02%'],
  ['%', [17.26, 7, 0.0233, NaN], '17.3% 7.0% <0.1% –'],
  ['B/s', [540_000, 3_770_000], '540.0 kB/s 3.8 MB/s'],
  ['ms', [1_250.4, 42.2], '1,250 ms 42 ms'],
  ['s', [0.0042, -0.001], '0.0042 s −0.0010 s'],
  ['', [3, 0], '3 0'],
])('values in "%s" that stand together have one precision: %j', (symbol, values, texts) => {
  expect(plain(values.map(format.alike(values, symbol)).join(' '))).toBe(texts);
});
