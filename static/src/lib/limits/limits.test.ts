import { describe, expect, it } from 'vitest';
import type { LimitReplay } from '../generated/LimitReplay';
import { replayDetails, replayHeadline } from '../words/limits';
import { draftOf, levelsWithHigh, valuesOf, withHolds } from './draft';
import { editsFor } from './edits';
import { entriesOf, matches } from './entries';
import { inForce, inherited, leftOutOf, winners } from './in-force';
import { metricsOfSeries } from './metrics';
import { ALL, fitsGlob, labelScope, readScope } from './scope';

const FLEET = [
  { host: 'web-1', labels: { role: 'web' } },
  { host: 'db-1', labels: { role: 'db' } },
];
const [WEB, WEB_1] = [labelScope('role', 'web'), readScope('web-1')];
const TABLES = {
  own: {
    default: { disks: { '/var': { raise: 70 } }, metrics: { iowait: { raise: 20 } } },
    group: [{ hosts: 'db-[0-3]', rules: { cpu: { raise_below: 5, clear: 8 } } }],
    host: { 'web-1': { cpu: { hold: '1h' } } },
  },
  page: {
    default: { disk: { raise: 95 } },
    group: [{ labels: { role: 'web' }, rules: { cpu: { raise: 60 } } }],
  },
};
const ENTRIES = entriesOf('rules', TABLES);

describe('the limit in force', () => {
  it('has the keys of every table that applies, and a later limit replaces the earlier one', () => {
    const { values, origin } = inForce(ENTRIES, { metric: 'cpu', scope: WEB_1 }, FLEET);
    expect(values).toEqual({ raise: 60, hold: '1h', clear_hold: '1m' });
    expect(origin).toMatchObject({ source: 'page', scope: WEB });
    const ofDb = inForce(ENTRIES, { metric: 'cpu', scope: readScope('db-1') }, FLEET);
    expect(ofDb.values).toEqual({ raise_below: 5, clear_above: 8, hold: '5m', clear_hold: '1m' });
  });

  it('is that of a name before that of a pattern in the same table', () => {
    const raise = (metric: string) => inForce(ENTRIES, { metric, scope: ALL }, FLEET).values.raise;
    expect(['disk:/var', 'disk:/', 'temperature:Core 0'].map(raise)).toEqual([70, 95, 90]);
    expect(inherited(ENTRIES, { metric: 'disk:*', scope: ALL }, FLEET).values.raise).toBe(90);
  });

  it('names the narrower limits that win, and no others', () => {
    const of = (metric: string, scope = ALL) =>
      winners(ENTRIES, { metric, scope }, FLEET).map((one) => `${one.metric} ${one.source}`);
    expect(of('cpu')).toEqual(['cpu file', 'cpu page']);
    expect(of('disk:*')).toEqual(['disk:/var file']);
    expect([of('cpu', WEB), of('cpu', labelScope('role', 'db')), of('disk:/var')]).toEqual([
      [],
      [],
      [],
    ]);
  });
});

describe('a pattern', () => {
  it('matches each part of a name by itself', () => {
    expect(matches('container:*:memory', 'container:a:b:memory')).toBe(true);
    expect(matches('network:*', 'network:eth0:received')).toBe(false);
    expect(matches('container:*:*', 'container:db:state')).toBe(false);
    expect(matches('cpu_*', 'cpu_steal')).toBe(true);
  });

  it('has ranges and their opposites', () => {
    const fitting = (pattern: string) => ['a1', 'a5', 'a'].filter((one) => fitsGlob(pattern, one));
    expect(['a[0-3]', 'a[!0-3]', 'a{1,5}'].map(fitting)).toEqual([['a1'], ['a5'], ['a1', 'a5']]);
  });
});

describe('the edits of a limit', () => {
  it('use the shortest key', () => {
    const path = (metric: string) =>
      editsFor('rules', TABLES, { metric, scope: ALL }, { raise: 1 })[0]?.path.join(' ');
    expect(['cpu_iowait', 'load', 'disk:/srv', 'gpu:*:power'].map(path)).toEqual([
      'default iowait',
      'default load',
      'default disks /srv',
      'default metrics gpu:*:power',
    ]);
  });

  it('change the group of a label in its place, and remove it with its last limit', () => {
    const groups = (metric: string, values: { raise: number } | null, scope = WEB) =>
      editsFor('rules', TABLES, { metric, scope }, values)[0]?.value;
    expect(groups('swap', { raise: 1 })).toEqual([
      { labels: { role: 'web' }, rules: { cpu: { raise: 60 }, swap: { raise: 1 } } },
    ]);
    expect(groups('cpu', { raise: 1 }, labelScope('role', 'db'))).toHaveLength(2);
    expect(groups('cpu', null)).toBeNull();
  });
});

describe('the form', () => {
  const NOW = { raise: 90, clear: 80, hold: '5m', clear_hold: '1m' };

  it('keeps the value that clears only while its limit stays', () => {
    expect(valuesOf(draftOf(NOW, { hold: '9m' }), NOW)).toEqual({
      raise: 90,
      clear: 80,
      hold: '9m',
    });
    expect(valuesOf(draftOf(NOW, { raise: '2GiB' }), NOW)).toEqual({ raise: '2GiB' });
  });

  it('turns a limit on again, and keeps keys that it has no field for', () => {
    const values = valuesOf(
      draftOf(NOW, { raise: '70' }),
      { ...NOW, enabled: false },
      { repeat: '4h' },
    );
    expect(values).toEqual({ raise: 70, repeat: '4h', enabled: true });
  });

  it('takes an empty hold as the inherited one, and writes it only for a group', () => {
    const draft = withHolds(draftOf(NOW, { raise: '70', hold: ' ' }), NOW);
    expect(draft.hold).toBe('5m');
    expect(valuesOf(draft, NOW)).toEqual({ raise: 70 });
    expect(valuesOf(draft, NOW, {}, true)).toEqual({ raise: 70, hold: '5m' });
  });

  it('moves amber below a red that it would reach', () => {
    const levels = { medium: 80, high: 90 };
    expect([95, 70].map((high) => levelsWithHigh(levels, high).medium)).toEqual([80, 60]);
  });

  it('offers the metric that rules judge a series by', () => {
    expect(
      ['load_1m', 'network:eth0:received', 'container:db:memory'].map(metricsOfSeries),
    ).toEqual([
      ['load', 'load_1m'],
      ['network:eth0', 'network:eth0:received', 'network:*'],
      ['container:db:memory', 'container:*:memory'],
    ]);
  });
});

describe('the count', () => {
  const leftOut = (metric: string, fleet = FLEET) => {
    const target = { metric, scope: ALL };
    return leftOutOf(winners(ENTRIES, target, fleet), target, fleet);
  };
  const NONE: LimitReplay = {
    ...{ from_ms: 0, to_ms: 1, step_ms: 1, alerts: 0, raised_ms: 0, brief_peaks: 0, most: [] },
    ...{ hosts: 0, hosts_read: 0, hosts_with_data: 0, covered_ms: 0, misfits: 0 },
    ...{ truncated: false, is_estimated: false, lacks_history: false },
  };

  it('leaves out hosts with a narrower limit, and says when it cannot', () => {
    expect(leftOut('cpu')).toEqual({ hosts: ['web-1', 'db-1'], isIncomplete: false });
    const many = Array.from({ length: 65 }, (_, i) => ({ host: `w${i}`, labels: { role: 'web' } }));
    expect(leftOut('cpu', many).hosts).toHaveLength(64);
    for (const one of [leftOut('cpu', many), leftOut('disk:*')]) {
      expect(replayDetails({ ...NONE, hosts_with_data: 1 }, one)).toContain('includes some items');
    }
  });

  it('blames history only when it had a host to look at', () => {
    expect(replayHeadline(NONE, true, leftOut('cpu'))).toContain('Each host has a narrower');
    expect(replayHeadline(NONE, true, leftOut('swap'))).toContain('No host matches');
    expect(replayHeadline({ ...NONE, hosts: 1 }, true, leftOut('swap'))).toContain('History has');
  });
});
