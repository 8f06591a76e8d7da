import { describe, expect, it } from 'vitest';
import type { Analysis } from '../fleet/detail';
import { duplicatesIn, fullnessOf, hasOnlyCpu, levelOf, percentageOf } from './analysis';

const SMALLEST: Analysis = {
  host: 'a',
  level: 'LOW',
  cpu_result: 'LOW',
  cpu_percentage: 7,
  timestamp_ms: 1,
  resources: [],
};

describe('an analysis', () => {
  it('has the levels of its resources', () => {
    const resources = [{ name: 'disk:/var', percentage: 80.5, level: 'HIGH' as const }];
    expect(levelOf({ ...SMALLEST, resources }, 'disk:/var')).toBe('HIGH');
    expect(levelOf(SMALLEST, 'memory')).toBe('UNKNOWN');
  });

  it('may have only the CPU', () => {
    expect(hasOnlyCpu(SMALLEST)).toBe(true);
    expect(hasOnlyCpu({ ...SMALLEST, load_average: [1.5, 2, 3] })).toBe(false);
  });
});

describe('interfaces whose traffic others count, too', () => {
  const analysisOf = (...networks: [name: string, duplicate: boolean][]): Analysis => ({
    ...SMALLEST,
    networks: networks.map(([name, duplicate]) => ({
      interface: name,
      received_bytes_per_second: 1,
      transmitted_bytes_per_second: 1,
      ...(duplicate ? { duplicate } : {}),
    })),
  });

  it('stay known while a sample lacks them', () => {
    const first = duplicatesIn(analysisOf(['eth0', false], ['vmbr0', true]), []);
    expect(first).toEqual(['vmbr0']);
    expect(duplicatesIn(analysisOf(['eth0', false]), first)).toBe(first);
    expect(duplicatesIn(SMALLEST, first)).toBe(first);
    expect(duplicatesIn(analysisOf(['vmbr0', false]), first)).toEqual([]);
  });
});

describe('a disk', () => {
  const disk = { mount_point: '/', total_bytes: 100, used_bytes: 40 };

  it('is as full as its space or its inodes', () => {
    expect(fullnessOf(disk)).toBe(40);
    expect(fullnessOf({ ...disk, inodes: { total: 10, used: 3 } })).toBe(40);
    expect(fullnessOf({ ...disk, inodes: { total: 10, used: 10 } })).toBe(100);
  });
});

describe('the used share', () => {
  it('is unknown without a total', () => {
    expect(percentageOf({ total_bytes: 0, used_bytes: 0 })).toBeNaN();
    expect(percentageOf({ total_bytes: 200, used_bytes: 50 })).toBe(25);
  });
});
