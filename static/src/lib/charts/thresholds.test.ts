import { describe, expect, it } from 'vitest';
import type { RuleThreshold } from '../generated';
import { CHART_NAMES, thresholdLine } from '../messages/host-page';
import { chartsOf, plainChart, type Chart } from './charts';
import { valueRange } from './plot-options';
import {
  chartOfResource,
  isAcross,
  linesByConcern,
  thresholdLines,
  type ActiveRules,
} from './thresholds';

const chartsFrom = (...series: string[]) => chartsOf(series, CHART_NAMES);

const PLAIN = ['figure:free', 'service:db:memory'].map((name) =>
  plainChart(name, name, '', 'other'),
);

function legends(series: string[], thresholds: RuleThreshold[], more: Partial<ActiveRules> = {}) {
  const rules = thresholds.map((threshold) => ({ name: '', text: '', limit: threshold }));
  const activeRules = { rules, levelThresholds: [], cores: 4, duplicates: [], ...more };
  return [...chartsFrom(...series), ...PLAIN].flatMap((chart) =>
    thresholdLines(chart, activeRules).map((threshold) =>
      thresholdLine(chart, threshold, activeRules.cores),
    ),
  );
}

describe('the thresholds in a chart', () => {
  const DISKS = ['disk:/', 'disk:/boot', 'disk:/var'];
  const EACH_DISK = { resource: 'disk', from: 90 };

  it('are one line when all its lines share a rule', () => {
    expect(legends(DISKS, [EACH_DISK])).toEqual(['Alert at 90%']);
  });

  it('are edited for the fullest of the disks that share them', () => {
    const [chart] = chartsFrom(...DISKS) as [Chart];
    const lines = [30, 10, 88].map((one) => ({
      minimum: [],
      average: [one, null],
      maximum: [],
      samples: [],
    }));
    const order = linesByConcern(chart, { timesMs: [], lines }, []);
    const rules = [{ name: '', text: '', limit: EACH_DISK }];
    const activeRules = { rules, levelThresholds: [], cores: 4, duplicates: [] };
    expect(thresholdLines(chart, activeRules, order)).toMatchObject([{ metric: 'disk:/var' }]);
  });

  it('follow the rule of a single disk, also when that is off', () => {
    const own = [{ resource: 'disk:/boot' }, { resource: 'disk:/var', from: 95 }];
    expect(legends(DISKS, [EACH_DISK, ...own])).toEqual(['/: alert at 90%', '/var: alert at 95%']);
  });

  it('are at the threshold of a level that a rule names, and not there without a rule', () => {
    const levelThresholds = [{ resource: 'cpu', medium: 25, high: 75 }];
    const rule = { resource: 'cpu', from_level: 'HIGH' } as const;
    expect(legends(['cpu'], [rule], { levelThresholds })).toEqual(['Alert at 75%']);
    expect(legends(['cpu'], [rule])).toEqual([]);
    expect(legends(['cpu'], [], { levelThresholds })).toEqual([]);
  });

  it('follow the rule of a column, unless the item has its own', () => {
    const each = { resource: 'service:*:memory', from: 90 };
    expect(legends([], [each])).toEqual(['Alert at 90']);
    expect(legends([], [each, { resource: 'service:db:memory' }])).toEqual([]);
  });

  it('count load per core', () => {
    const rules = [{ resource: 'load', from: 1.5 }];
    expect(legends(['load_1m'], rules)).toEqual(['Alert at 6 (1.5 per core)']);
    expect(legends(['load_1m'], rules, { cores: undefined })).toEqual([]);
  });

  it('are drawn for one interface, not for a sum', () => {
    const rules = [{ resource: 'network', from: 1e6 }];
    const of = (name: string) => [`network:${name}:received`, `network:${name}:transmitted`];
    expect(legends(of('eth0'), rules)).toEqual(['Alert at 1.0\u00a0MB/s']);
    expect(legends(of('eth0'), rules, { duplicates: ['eth0'] })).toEqual([]);
    expect(legends([...of('eth0'), ...of('eth1')], rules)).toEqual([]);
  });

  it('may be lower thresholds', () => {
    expect(legends([], [{ resource: 'figure:free', below: 3 }])).toEqual(['Alert below 3']);
  });

  it('may be an upper and a lower one, of any metric', () => {
    const rules = [{ resource: 'service:db:memory', from: 9, below: 2 }];
    expect(legends([], rules)).toEqual(['Alert at 9', 'Alert below 2']);
    const received = [{ resource: 'network:eth0:received', from: 5 }];
    expect(legends(['network:eth0:received'], received)).toEqual(['In: alert at 5\u00a0B/s']);
  });

  it('stretch the axis only when they are near', () => {
    expect(valueRange({ unit: 'load' }, 0, 2, [4])[1]).toBeGreaterThan(4);
    expect(valueRange({ unit: 'load' }, 0, 2, [128])[1]).toBeLessThan(3);
  });
});

it('the axis fits a low CPU usage, but always shows the whole of memory and disks', () => {
  const tops = chartsFrom('cpu', 'memory', 'disk:/').map(
    (chart) => valueRange(chart, 5, 15, [90])[1],
  );
  expect(tops).toEqual([20, 102, 102]);
});

it.each([
  ['cpu', 'cpu'],
  ['iowait', 'cpu-modes'],
  ['load', 'load'],
  ['disk:/var', 'disks-0'],
  ['disk', 'disks-0'],
  ['network', 'network'],
  ['disk_free:/var', 'disks-0'],
  ['load_15m', 'load'],
  ['core:3', 'cpu'],
  ['network:eth0', 'network'],
  ['temperature', 'temperatures-0'],
  ['service:nginx.service', undefined],
])('the chart of an alert about %s is %s', (resource, id) => {
  const charts = chartsFrom(
    ...['cpu', 'cpu_iowait', 'load_1m', 'disk:/var', 'network:eth0:received', 'temperature:a'],
  );
  expect(chartOfResource(charts, resource)?.id).toBe(id);
});

describe('a threshold of only some lines', () => {
  const ofSecond = (isBelow: boolean) => ({
    value: 50,
    isBelow,
    names: ['b'],
    lines: [1],
    metric: 'b',
    text: '',
  });
  const at = (...values: number[]) =>
    values.map((value) => ({ latest: value, minimum: value, average: value, maximum: value }));

  it('is drawn across the chart unless another line comes nearer to it', () => {
    expect([at(10, 20), at(30, 20)].map((all) => isAcross(ofSecond(false), all))).toEqual([
      true,
      false,
    ]);
    expect([at(90, 70), at(60, 70)].map((all) => isAcross(ofSecond(true), all))).toEqual([
      true,
      false,
    ]);
  });
});
