import { describe, expect, it } from 'vitest';
import { alertOf } from './fixtures';
import { alertsOfChart, marksOf } from './marks';

const SPAN = { fromMs: 1_000, toMs: 2_000 };

describe('the alerts of a chart', () => {
  const ids = (resources: string[]) =>
    alertsOfChart(
      [
        alertOf({ id: 'cpu', since_ms: 1_500 }),
        alertOf({ id: 'disk', resource: 'disk:/', since_ms: 1_500 }),
        { id: 'host', host: 'web-1', kind: 'silent', since_ms: 0, timestamp_ms: 0 },
        alertOf({ id: 'before', since_ms: 1, cleared_ms: 1_000 }),
        alertOf({ id: 'after', since_ms: 2_000 }),
      ],
      resources,
      SPAN,
    ).map(({ id }) => id);

  it('are about its resources or the whole host, and in its range', () => {
    expect(ids(['cpu'])).toEqual(['cpu', 'host']);
    expect(ids(['disk:/', 'disk:/var'])).toEqual(['disk', 'host']);
    expect(ids(['load_1m'])).toEqual(['host']);
  });

  const SERIES = [
    'load_1m',
    'cpu_iowait',
    'temperature:a',
    'temperature:b',
    'network:eth0:received',
    'network:eth0:1:received',
    'figure:queue',
    'container:db:state',
    'container:db:memory',
    'failed:cron.service',
  ];

  it.each([
    ['load', {}, ['load_1m']],
    ['iowait', {}, ['cpu_iowait']],
    ['temperature', {}, ['temperature:a', 'temperature:b']],
    ['temperature', { sensor: 'b' }, ['temperature:b']],
    ['temperature:a', {}, ['temperature:a']],
    ['network:eth0', {}, ['network:eth0:received']],
    ['figure:queue', {}, ['figure:queue']],
    ['container:db', {}, ['container:db:state']],
    ['container:db:memory', {}, ['container:db:memory']],
    ['service:cron.service', {}, ['failed:cron.service']],
    ['service:nginx.service', {}, []],
    ['event:backup.done', {}, []],
  ])('include one about %s only where it belongs', (resource, details, expected) => {
    const list = [alertOf({ resource, details, since_ms: 1_500 })];
    expect(SERIES.filter((one) => alertsOfChart(list, [one], SPAN).length > 0)).toEqual(expected);
  });
});

describe('marks', () => {
  it('are at the time of their alerts, and end now for active ones', () => {
    const list = [
      alertOf({ since_ms: 500, cleared_ms: 1_250 }),
      alertOf({ id: 'b', since_ms: 1_500 }),
    ];
    expect(marksOf(list, SPAN, 1_750, 1_000)).toMatchObject([
      { from: 0, to: 0.25 },
      { from: 0.5, to: 0.75 },
    ]);
  });

  it('are wide enough to click, and stay inside the chart', () => {
    const [mark] = marksOf([alertOf({ since_ms: 1_999 })], SPAN, 2_000, 100);
    expect(mark).toMatchObject({ from: 0.88, to: 1 });
  });

  it('are shared by alerts that are close together', () => {
    const list = [
      alertOf({ id: 'b', since_ms: 1_110, cleared_ms: 1_120, level: 'HIGH' }),
      alertOf({ id: 'a', since_ms: 1_100, cleared_ms: 1_105, level: 'MEDIUM' }),
      alertOf({ id: 'c', since_ms: 1_800, cleared_ms: 1_810, level: 'LOW' }),
    ];
    const marks = marksOf(list, SPAN, 2_000, 200);
    expect(marks.map((mark) => mark.alerts.map(({ id }) => id).join(''))).toEqual(['ab', 'c']);
    expect(marks.map(({ level }) => level)).toEqual(['HIGH', 'MEDIUM']);
  });

  it('need a chart with a width', () => {
    expect(marksOf([alertOf()], SPAN, 2_000, 0)).toEqual([]);
  });
});
