import { describe, expect, it } from 'vitest';
import { fieldsOf, storeOf } from '../live/fixtures';
import { alertLevelOf, levelOfAlert, minLevels } from './colour';
import { alertOf } from './fixtures';

const LOAD = alertOf({ resource: 'load' });
delete LOAD.level;

describe('the colour of an alert', () => {
  it('is never that of LOW, and red for a metric without a level', () => {
    const alerts = [alertOf({ level: 'LOW' }), LOAD, { ...LOAD, kind: 'clock' as const }];
    expect(alerts.map(levelOfAlert)).toEqual(['MEDIUM', 'HIGH', undefined]);
  });

  it.each(['failed', 'missing'] as const)('makes the host of a %s thing red', (kind) => {
    const alert = { ...LOAD, kind, resource: 'service:cron.service' };
    expect(minLevels([alert])).toEqual([2, 0, 0, 0, 0]);
    expect(minLevels([{ ...alert, level: 'MEDIUM' }])).toEqual([1, 0, 0, 0, 0]);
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
    expect(minLevels(alerts)).toEqual([2, 0, 0, 0, 1]);
  });

  it('stays with its host through new samples, and leaves it the newest level', () => {
    const store = storeOf({ host: 'a', level: 0 }, { host: 'b', level: 0 });
    const levels = () => [...store.columns.level.slice(0, 2)];
    expect([...store.setMinLevels(new Map([['a', minLevels([LOAD])]]))]).toEqual([0]);
    expect(levels()).toEqual([2, 0]);
    store.setFields(0, fieldsOf({ level: 1 }), 0);
    expect(levels()).toEqual([2, 0]);
    expect([...store.setMinLevels(new Map())]).toEqual([0]);
    expect(levels()).toEqual([1, 0]);
  });
});
