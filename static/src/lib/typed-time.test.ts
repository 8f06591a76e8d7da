import { describe, expect, it } from 'vitest';
import { fromTyped } from './typed-time';

describe('a typed time', () => {
  const at = (day: number, hour: number, minute = 0) =>
    new Date(2026, 10, day, hour, minute).getTime();
  const NOW_MS = at(20, 12);

  it.each([
    ['17:00', at(20, 17)],
    ['8:00', at(21, 8)],
    ['9:00', at(21, 9)],
    ['2h ago', at(20, 10)],
    ['yesterday 17:00', at(19, 17)],
  ])('%s ends a range that begins today at 09:00', (text, expected) => {
    expect(fromTyped(text, NOW_MS, at(20, 9))).toBe(expected);
  });

  it.each([
    ['03:00', at(20, 3)],
    [' 3 ', at(20, 3)],
    ['3.15', at(20, 3, 15)],
    ['0315', at(20, 3, 15)],
    ['315', at(20, 3, 15)],
    ['03:15:30', at(20, 3, 15) + 30_000],
    ['23:00', at(19, 23)],
    ['3 PM', at(19, 15)],
    ['12am', at(20, 0)],
    ['Yesterday 3:00', at(19, 3)],
    ['today 03:00', at(20, 3)],
    ['today 23:00', at(20, 23)],
    ['yesterday at 2 pm', at(19, 14)],
    ['yesterday', at(19, 0)],
    ['tomorrow 3', at(21, 3)],
    ['now', NOW_MS],
    ['10 minutes ago', at(20, 11, 50)],
    ['2h ago', at(20, 10)],
    ['an hour ago', at(20, 11)],
    ['1h30m ago', at(20, 10, 30)],
    ['1.5 days ago', at(19, 0)],
    ['in 2 hours', at(20, 14)],
    ['2026-11-02', at(2, 0)],
    ['2026-11-02 03:00', at(2, 3)],
    ['2026-11-21T03:00', at(21, 3)],
  ])('is read from %s', (text, expected) => {
    expect(fromTyped(text, NOW_MS)).toBe(expected);
  });

  it.each([
    '',
    'soon',
    '2h',
    'ago',
    '2 ago',
    '3 months ago',
    '1h 30 ago',
    'in 2h ago',
    'todayt',
    '9999 weeks ago',
    '2026-13-45',
    '24:00',
    '3:60',
    '13 pm',
    '2026-02-30 3:00',
    '2026-13-01 3:00',
    '1960-01-05 3:00',
  ])('is refused for "%s"', (text) => {
    expect(fromTyped(text, NOW_MS)).toBeNull();
  });

  it('is the next such time for a plan', () => {
    expect(fromTyped('03:00', NOW_MS, 'next')).toBe(at(21, 3));
    expect(fromTyped('12:00', NOW_MS + 30_000, 'next')).toBe(NOW_MS);
  });
});

describe('for any moment', () => {
  let state = 30;
  /** A seeded random integer below `end`, so that every run is the same. */
  const below = (end: number) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * end);
  };
  const oneOf = <T>(all: readonly T[]) => all[below(all.length)] as T;
  const moments = Array.from({ length: 2_000 }, () => Date.UTC(2020, 0) + below(4e8) * 1_000);

  it('a distance is counted from it', () => {
    const units = [
      ['s', 1],
      [' seconds', 1],
      ['m', 60],
      [' min', 60],
      [' Minutes', 60],
      ['h', 3_600],
      [' hours', 3_600],
      ['d', 86_400],
      [' week', 604_800],
    ] as const;
    for (const nowMs of moments) {
      const [count, [unit, seconds]] = [below(500), oneOf(units)];
      expect(fromTyped(`${count}${unit} ago`, nowMs)).toBe(nowMs - count * seconds * 1_000);
      expect(fromTyped(` in  ${count}${unit}`, nowMs)).toBe(nowMs + count * seconds * 1_000);
    }
  });

  it('a day in words is the day of the calendar, with the time as typed', () => {
    for (const nowMs of moments) {
      const [word, days] = oneOf([
        ['yesterday', -1],
        ['today', 0],
        ['tomorrow', 1],
      ] as const);
      const [hour, minute, now] = [below(24), below(60), new Date(nowMs)];
      const expected = new Date(
        now.getFullYear(),
        now.getMonth(),
        now.getDate() + days,
        hour,
        minute,
      );
      const clock = `${hour}:${String(minute).padStart(2, '0')}`;
      expect(fromTyped(`${word} ${clock}`, nowMs)).toBe(expected.getTime());
      const agoMs = nowMs - (fromTyped(clock, nowMs) ?? NaN);
      expect(agoMs >= 0 && agoMs <= 25 * 3_600_000, clock).toBe(true);
    }
  });

  it('any text is a valid time or is refused', () => {
    const pieces = [
      'today',
      'in',
      'ago',
      'a',
      ' ',
      ' ',
      ':',
      '.',
      '-',
      '3',
      '59',
      '2026-02-',
      '1e9',
      'h',
      'pm',
      't',
      'constructor',
    ];
    for (const nowMs of moments) {
      const text = Array.from({ length: 1 + below(6) }, () => oneOf(pieces)).join('');
      const atMs = fromTyped(text, nowMs);
      expect(atMs === null || (Number.isSafeInteger(atMs) && atMs >= 0), text).toBe(true);
      expect(fromTyped(`${text} nonsense`, nowMs), text).toBeNull();
    }
  });
});
