import { expect, it } from 'vitest';
import { PROBLEMS, repeats } from '../messages/schedule';
import { firstDays, lengthUntil, localZone, newPlan, planned, type Plan } from './plan';

const HOUR_MS = 3_600_000;
const at = (time: string) => new Date(time).getTime();
/** A Friday. */
const NOW_MS = at('2027-01-15T10:20:30');
const later: Plan = { ...newPlan(NOW_MS, false), isLater: true, begin: '2027-01-16T23:00' };
const request = (more: Partial<Plan>, hours = 2) =>
  planned({ ...later, ...more }, hours * HOUR_MS, NOW_MS);

it('a plain silence has no new field, and a notice is only for maintenance', () => {
  expect(request({ isLater: false, notice: 'left over' })).toEqual({});
  expect(planned({ ...newPlan(NOW_MS, true), notice: ' Upgrade ' }, 1, NOW_MS)).toEqual({
    ...{ from_ms: at('2027-01-15T11:00'), maintenance: true, notice: 'Upgrade' },
  });
});

it('the occurrence of the last day is whole, also over midnight', () => {
  expect(firstDays(later, NOW_MS)).toEqual({ days: ['sat'], dayOfMonth: 16 });
  expect(request({ repeat: 'weekly', days: ['sat', 'mon'], lastDay: '2027-01-30' })).toEqual({
    from_ms: at('2027-01-16T23:00'),
    repeat: { days: ['mon', 'sat'], zone: localZone(), until_ms: at('2027-01-31T01:00') },
  });
});

it('a plan that cannot work says what to correct', () => {
  expect(request({ begin: '2027-01-15T10:19' })).toBe(PROBLEMS.past);
  expect(request({ begin: '2027-01-15T10:20' })).toHaveProperty('from_ms');
  expect(request({ repeat: 'weekly' })).toBe(PROBLEMS.noDay);
  expect(request({ repeat: 'weekly', days: ['mon', 'sat'] }, 48)).toBe(PROBLEMS.tooLong(48));
  expect(request({ repeat: 'daily', lastDay: '2027-01-15' })).toBe(PROBLEMS.endsEarly);
});

it('an end without a date is its first occurrence after the start', () => {
  expect(lengthUntil('07:00', later, NOW_MS)).toBe(8 * HOUR_MS);
  expect(lengthUntil('23:30', later, NOW_MS)).toBe(HOUR_MS / 2);
  expect(lengthUntil('today 23:30', later, NOW_MS)).toBe(PROBLEMS.endsBeforeStart);
  expect(lengthUntil('2027-03-01', later, NOW_MS)).toBe(PROBLEMS.overLimit(30));
  expect(lengthUntil('soon', later, NOW_MS)).toContain('is not a time');
});

it('a series names its zone only when the reader has another one', () => {
  expect(repeats({ days: ['sun', 'mon'], zone: 'UTC' }, 'UTC')).toBe('Every Mon, Sun');
  expect(repeats({ day_of_month: 31, zone: 'Asia/Tokyo' }, 'UTC')).toBe(
    'Every month on the last day (Asia/Tokyo)',
  );
});
