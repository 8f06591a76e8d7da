import { describe, expect, it } from 'vitest';
import { STATUSES } from '../fleet/status';
import { storeOf, type FieldValues } from '../live/fixtures';
import { decode, leadingResource, lookOf, LOOKS, STEPS, tileKey } from './look';

describe('lookOf', () => {
  it('gives each look a code that can be decoded', () => {
    const codes = new Set<number>();
    for (const isLate of [false, true]) {
      for (const status of STATUSES) {
        for (const cpu of [0, 25, 50, 75, 100, NaN]) {
          for (const hasAlerts of [false, true]) {
            const look = lookOf(status, cpu, isLate, hasAlerts);
            expect(look).toBeGreaterThanOrEqual(0);
            expect(look).toBeLessThan(LOOKS);
            expect(decode(look)).toMatchObject({ status, isLate, hasAlerts });
            const silenced = decode(lookOf(status, cpu, isLate, hasAlerts, true));
            expect(silenced).toEqual({ ...decode(look), isSilenced: true });
            codes.add(look);
          }
        }
      }
    }
    expect(codes.size).toBe(4 * (3 * STEPS + 4));
  });

  it('is stronger with more CPU, and weakest without a value', () => {
    const steps = [NaN, 0, 24.9, 25, 99, 100].map((cpu) => decode(lookOf('ok', cpu)).step);
    expect(steps).toEqual([0, 0, 0, 1, 3, 3]);
  });

  it('does not depend on the values of an offline host', () => {
    expect(lookOf('offline', 90)).toBe(lookOf('offline', 3));
  });
});

describe('tileKey', () => {
  it('changes only when the tile looks different', () => {
    const look = lookOf('ok', 10);
    expect(tileKey(look, 10.2)).toBe(tileKey(look, 10.4));
    expect(tileKey(look, 0.02)).toBe(tileKey(look, 0.03));
    expect(new Set([0, 0.02, 0.6].map((one) => tileKey(look, one))).size).toBe(3);
    expect(tileKey(look, 10.2)).not.toBe(tileKey(look, 11));
    expect(tileKey(look, NaN)).not.toBe(tileKey(look, 0));
    expect(tileKey(look, 10)).not.toBe(tileKey(lookOf('ok', 10, true), 10));
  });
});

it.each<[FieldValues, string]>([
  [{ level: 0, cpu: 6, disk: 40 }, 'cpu'],
  [{ level: 2, cpu: 6, disk: 94, diskLevel: 2 }, 'disk'],
  [{ level: 2, cpu: 76, cpuLevel: 2, memory: 85, memoryLevel: 1 }, 'cpu'],
  [{ level: 1, cpu: 30, cpuLevel: 1, swap: 60, swapLevel: 1 }, 'swap'],
  [{ level: 2, cpuLevel: 2 }, 'cpu'],
])('a tile of %j names %s', (values, resource) => {
  expect(leadingResource(storeOf({ host: 'a', ...values }).columns, 0)).toBe(resource);
});
