import { describe, expect, it } from 'vitest';
import type { Analysis, Detail } from '../fleet/detail';
import { gaugesOf, loadCoresOf } from './gauges';

const gaugesWith = (more: Partial<Analysis>, cores?: number) =>
  gaugesOf(
    { host: 'a', level: 'LOW', cpu_result: 'LOW', timestamp_ms: 0, resources: [], ...more },
    cores,
  );

describe('the gauges of a host', () => {
  it('are shown only for the metrics that it sends', () => {
    expect(gaugesWith({})).toEqual([]);
    expect(gaugesWith({ cpu_percentage: 0 })).toMatchObject([{ id: 'cpu', value: '0%' }]);
  });

  it('show the fullest disk with its level, also when inodes fill it', () => {
    const disks = [
      { mount_point: '/', total_bytes: 100, used_bytes: 60 },
      { mount_point: '/var', total_bytes: 100, used_bytes: 5, inodes: { total: 100, used: 95 } },
    ];
    const resources = [{ name: 'disk:/var', percentage: 95, level: 'HIGH' as const }];
    expect(gaugesWith({ disks, resources })).toMatchObject([
      { name: 'Disk /var', value: '95%', note: 'of inodes used', level: 'HIGH', alert: undefined },
    ]);
  });

  it('show the hottest sensor', () => {
    const temperatures = [
      { label: 'NVMe', celsius: 40 },
      { label: 'CPU', celsius: 98 },
    ];
    expect(gaugesWith({ temperatures })).toMatchObject([{ value: '98\u00a0°C', note: 'CPU' }]);
  });

  it('say from which usage their level starts', () => {
    const analysis = { cpu_percentage: 34, cpu_result: 'MEDIUM', resources: [] };
    const levelThresholds = [{ resource: 'cpu', medium: 25, high: 75 }];
    const [gauge] = gaugesOf(analysis as unknown as Analysis, 1, false, [], levelThresholds);
    expect(gauge?.reason).toBe('Medium usage starts at 25%');
  });

  it('fill the arc of the load by cores, and have none without them', () => {
    expect(gaugesWith({ load_average: [2, 1, 1] }, 8)[0]?.filled).toBe(25);
    expect(gaugesWith({ load_average: [2, 1, 1] })[0]?.filled).toBeUndefined();
  });

  it('do not divide a load that may be that of the container’s host', () => {
    const analysis = { load_average: [40, 1, 1], cores_percentage: [1] } as Analysis;
    const [gauge] = gaugesOf(analysis, 1, true);
    expect(gauge).toMatchObject({ id: 'load', note: 'may include other guests' });
    expect(gauge?.filled).toBeUndefined();
    expect(loadCoresOf({ analysis } as Detail)).toBe(1);
    expect(loadCoresOf({ analysis, shared_load: true } as Detail)).toBeUndefined();
  });

  it('count the traffic of a bridge once', () => {
    const eth0 = {
      interface: 'eth0',
      received_bytes_per_second: 5,
      transmitted_bytes_per_second: 2,
    };
    const networks = [eth0, { ...eth0, interface: 'br0', duplicate: true }];
    expect(gaugesWith({ networks })[0]).toMatchObject({
      value: '5\u00a0B/s',
      note: '2\u00a0B/s out',
    });
  });
});
