import { describe, expect, it } from 'vitest';
import type { ThresholdReplay } from '../generated';
import { replayDetails, replayHeadline } from '../messages/thresholds';
import { draftOf, levelsWithHigh, valuesOf } from './draft';
import { metricsOfSeries, readScope } from './target';

describe('the form', () => {
  it('shows the value that clears only while its threshold stays', () => {
    const now = { raise: 90, clear: 80 };
    expect(draftOf(now, { hold: '9m' })).toMatchObject({ raise: '90', clear: '80', hold: '9m' });
    expect(draftOf(now, { raise: '70' }).clear).toBe('');
  });

  it('takes a decimal comma, and leaves one that may group thousands to the server', () => {
    expect(valuesOf({ raise: '1,5', clear: '1,500', raise_below: ' ', hold: '0' })).toEqual({
      raise: 1.5,
      clear: '1,500',
      raise_below: null,
      hold: '0',
    });
  });

  it('reads several labels in one line', () => {
    expect(readScope('role = db, city=Paris, Texas')).toMatchObject({
      labels: { role: 'db', city: 'Paris, Texas' },
    });
  });

  it('moves amber below a red that it would reach', () => {
    const levels = { medium: 80, high: 90 };
    expect([95, 70].map((high) => levelsWithHigh(levels, high).medium)).toEqual([undefined, 60]);
  });

  it('offers the metric by which rules evaluate a series', () => {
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
  const leftOut = (...hosts: string[]) => ({ hosts, isIncomplete: false });
  const NONE: ThresholdReplay = {
    ...{ from_ms: 0, to_ms: 1, step_ms: 1, alerts: 0, raised_ms: 0, brief_peaks: 0, most: [] },
    ...{ hosts: 0, hosts_read: 0, hosts_with_data: 0, covered_ms: 0, misfits: 0 },
    ...{ truncated: false, is_coarse: false, is_estimated: false, lacks_history: false },
  };

  it('says when it is an estimate', () => {
    const details = (is_coarse: boolean) =>
      replayDetails({ ...NONE, hosts_with_data: 1, is_coarse }, leftOut());
    expect(details(true)).toContain('estimate');
    expect(details(false)).not.toContain('estimate');
  });

  it('blames history only when it had a host to look at', () => {
    expect(replayHeadline(NONE, true, leftOut('db'))).toContain('Every host has a more specific');
    expect(replayHeadline(NONE, true, leftOut())).toContain('No host matches');
    expect(replayHeadline({ ...NONE, hosts: 1 }, true, leftOut())).toContain('History has');
  });
});
