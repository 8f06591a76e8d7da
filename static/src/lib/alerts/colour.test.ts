import { describe, expect, it } from 'vitest';
import { alertLevelOf, levelOfAlert } from './colour';
import { alertOf } from './fixtures';

const LOAD = alertOf({ resource: 'load' });
delete LOAD.level;

describe('the colour of an alert', () => {
  it('is never that of LOW, and red for a metric without a level', () => {
    const alerts = [alertOf({ level: 'LOW' }), LOAD, { ...LOAD, kind: 'clock' as const }];
    expect(alerts.map(levelOfAlert)).toEqual(['MEDIUM', 'HIGH', undefined]);
  });

  it('goes only to what it is about, and only while it is raised', () => {
    const alerts = [
      LOAD,
      alertOf({ cleared_ms: 1 }),
      alertOf({ resource: 'disk:/var', level: 'LOW' }),
    ];
    const series = ['load_1m', 'cpu', 'disk:/', 'disk:'];
    expect(series.map((one) => alertLevelOf(alerts, one))).toEqual([
      'HIGH',
      undefined,
      undefined,
      'MEDIUM',
    ]);
  });

  it('goes to the disk column if it is about free or used bytes', () => {
    const of = (resource: string) => alertLevelOf([{ ...LOAD, resource }], 'disk:');
    expect(['disk_free:/', 'disk_used:/var', 'memory'].map(of)).toEqual([
      'HIGH',
      'HIGH',
      undefined,
    ]);
  });
});
