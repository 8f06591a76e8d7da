import { describe, expect, it } from 'vitest';
import type { Analysis } from '../detail';
import { duplicatesIn, fullnessOf, hasOnlyCpu, levelOf, percentageOf, seriesOf } from './analysis';

const SMALLEST: Analysis = {
  host: 'a',
  level: 'LOW',
  cpu_result: 'LOW',
  cpu_percentage: 7,
  timestamp_ms: 1,
  resources: [],
};

describe('the series of an analysis', () => {
  it('have their names in history', () => {
    const full: Analysis = {
      ...SMALLEST,
      resources: [{ name: 'disk:/var', percentage: 80.5, level: 'HIGH' }],
      load_average: [1.5, 2, 3],
      networks: [
        {
          interface: 'eth0',
          received_bytes_per_second: 10.25,
          transmitted_bytes_per_second: 20,
        },
      ],
      temperatures: [{ label: 'Core 0', celsius: -3.5 }],
    };
    expect(Object.fromEntries(seriesOf(full))).toEqual({
      cpu: 7,
      'disk:/var': 80.5,
      load_1m: 1.5,
      'network:eth0:received': 10.25,
      'network:eth0:transmitted': 20,
      'temperature:Core 0': -3.5,
    });
    expect(hasOnlyCpu(full)).toBe(false);
    expect(levelOf(full, 'disk:/var')).toBe('HIGH');
  });

  it('say what CPU, memory and disks are used for', () => {
    const device = {
      name: 'sda',
      reads_per_second: 1.5,
      writes_per_second: 2,
      read_bytes_per_second: 4_096,
      written_bytes_per_second: 512,
      busy_percentage: 12.5,
    };
    const analysis: Analysis = {
      ...SMALLEST,
      cpu_modes_percentage: { user: 30, system: 9, iowait: 2, steal: 1 },
      memory: { total_bytes: 1_000, used_bytes: 500, cached_bytes: 400, free_bytes: 50 },
      disks: [
        { mount_point: '/var', total_bytes: 9, used_bytes: 1, inodes: { total: 8, used: 2 } },
        { mount_point: '/boot', total_bytes: 9, used_bytes: 1 },
      ],
      block_devices: [device, { ...device, name: 'sdb', busy_percentage: 0.5 }],
    };
    expect(Object.fromEntries(seriesOf(analysis))).toEqual({
      cpu: 7,
      cpu_user: 30,
      cpu_system: 9,
      cpu_iowait: 2,
      cpu_steal: 1,
      memory_cached: 40,
      memory_free: 5,
      disk_reads: 3,
      disk_writes: 4,
      disk_read_bytes: 8_192,
      disk_written_bytes: 1_024,
      'busy:sda': 12.5,
      'busy:sdb': 0.5,
      'inodes:/var': 25,
    });
  });

  it('begin with what hundreds of interfaces must not hide', () => {
    const network = (name: string, rate: number) => ({
      interface: name,
      received_bytes_per_second: rate,
      transmitted_bytes_per_second: 0,
    });
    const analysis: Analysis = {
      ...SMALLEST,
      networks: [network('cali1', 0), network('eth0', 9)],
      temperatures: [{ label: 'Core 0', celsius: 40 }],
    };
    const names = [...seriesOf(analysis).keys()];
    expect(names.slice(0, 3)).toEqual(['cpu', 'temperature:Core 0', 'network:eth0:received']);
  });

  it('of the smallest analysis are its CPU', () => {
    expect([...seriesOf(SMALLEST)]).toEqual([['cpu', 7]]);
    expect(hasOnlyCpu(SMALLEST)).toBe(true);
    expect(levelOf(SMALLEST, 'memory')).toBe('UNKNOWN');
  });

  it('without a percentage are none, as it is unknown and not 0', () => {
    const level: Analysis = {
      host: 'a',
      level: 'HIGH',
      cpu_result: 'HIGH',
      timestamp_ms: 1,
      resources: [],
    };
    expect([...seriesOf(level)]).toEqual([]);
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
