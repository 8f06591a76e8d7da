import { describe, expect, it } from 'vitest';
import { fromTyped } from '../typed-time';
import { axisLabels, inputValue, utcClock } from './times';

const AT_MS = Date.UTC(2026, 10, 20, 19, 20, 11);

describe('times', () => {
  it('can be written in UTC', () => {
    expect(utcClock(AT_MS)).toBe('19:20:11 UTC');
  });

  it('go through an input unchanged', () => {
    expect(fromTyped(inputValue(AT_MS), 0)).toBe(AT_MS);
  });

  it('have the day on an axis where it changes', () => {
    const at = (day: number, hour: number) => new Date(2026, 10, day, hour).getTime();
    const labels = axisLabels([at(20, 18), at(20, 21), at(21, 0)], 3 * 3_600_000);
    expect(labels.map((label) => label.includes(':'))).toEqual([true, true, false]);
    expect(labels[2]).toMatch(/21/);
    expect(axisLabels([at(20, 0)], 86_400_000)[0]).not.toMatch(/:/);
    expect(axisLabels([at(20, 0)], 30 * 86_400_000)[0]).toMatch(/2026/);
  });
});
