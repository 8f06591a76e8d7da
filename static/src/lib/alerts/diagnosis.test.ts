import { describe, expect, it } from 'vitest';
import { spanAt } from '../charts/range';
import type { AlertEntry, HostList } from '../generated';
import * as messages from '../messages/alerts';
import { formatHash, parseHash } from '../route';
import { Alerts } from './alerts.svelte';
import { UNKNOWN_ALERTING } from './alert-mirror';
import { alertLevelOf, statusOfAlert } from './colour';
import { chartsOfAlert, pathOf, rangeOfAlert, spanOfAlert } from './diagnosis';
import { alertOf, MINUTE_MS } from './fixtures';
import { chartLink } from './chart-link';
import { mostUrgent, ordered } from './list';
import { earlierEpisodes, latestEpisode } from './recurrence';

describe('a recurring alert', () => {
  const recurrence = { episodes: 12, first_ms: 0, latest_ms: 500 };
  const failing = alertOf({ since_ms: 100, progress: { revision: 1, recurrence } });
  const dormant = {
    ...failing,
    progress: { revision: 2, recurrence: { ...recurrence, ended_ms: 600 } },
  };

  it('colours its host only during an episode', () => {
    expect([statusOfAlert(failing), alertLevelOf([failing], 'cpu')]).toEqual(['critical', 'HIGH']);
    expect([statusOfAlert(dormant), alertLevelOf([dormant], 'cpu')]).toEqual([
      undefined,
      undefined,
    ]);
  });

  it('is less urgent than a warning between episodes', () => {
    const warning = alertOf({ level: 'MEDIUM' });
    expect(mostUrgent([dormant, warning, failing], 3)).toEqual([failing, warning, dormant]);
  });

  it('counts as urgent only during an episode', () => {
    const acknowledged = { ...dormant, acknowledged: { by: 'anna', at_ms: 0 } };
    const alerts = new Alerts();
    const active = [failing, dormant, acknowledged];
    alerts.receive({
      status: { state: 'on' },
      alerting: UNKNOWN_ALERTING,
      count: 2,
      total: 3,
      active,
    });
    expect(alerts.urgentCount).toBe(1);
  });

  it('is sorted by its latest episode, and after failing alerts between episodes', () => {
    const other = alertOf({ since_ms: 300 });
    expect(ordered([dormant, other, failing], 'newest', 0)).toEqual([failing, other, dormant]);
  });

  it('says how often it came, and whether it is failing', () => {
    expect(messages.recurring(failing, 0)).toMatch(/^failing now, 12 times since \d/);
    expect(messages.recurring(dormant, 0)).toMatch(/^not failing now, 12 times/);
    expect(messages.recurring({ ...dormant, cleared_ms: 900 }, 0)).toMatch(/^12 times/);
    expect(messages.asOf(dormant, 0)).toBe('');
  });

  it('does not count a single episode', () => {
    const first = { ...recurrence, episodes: 1 };
    const running = { ...failing, progress: { revision: 1, recurrence: first } };
    const ended = {
      ...failing,
      progress: { revision: 2, recurrence: { ...first, ended_ms: 600 } },
    };
    expect(messages.recurrence(running, 0)).toBe('');
    expect(messages.BANNER.details(running, '', 0)).toMatch(/^since \d/);
    expect(messages.BANNER.details(ended, '', 0)).toBe('not failing now');
  });

  it('is drawn as its episodes, also after it has cleared', () => {
    const ended = [500, 100].map((from_ms) => ({ id: 'a', from_ms, until_ms: from_ms + 100 }));
    const cleared = { ...dormant, cleared_ms: 900 };
    expect([...earlierEpisodes(cleared, ended), latestEpisode(cleared)]).toMatchObject([
      { since_ms: 100, cleared_ms: 200 },
      { since_ms: 500, cleared_ms: 600 },
    ]);
    expect(chartLink(dormant, 900)).toContain('at=500');
  });
});

describe('the view of an alert', () => {
  const stored = ['cpu', 'memory', 'disk:/', 'figure:queue', 'pump:a:state', 'pump:a:flow'];

  it.each<[AlertEntry['kind'], string, string[]]>([
    ['level', 'disk_free:/', ['disks-0']],
    ['unusual', 'figure:queue', ['figure-queue']],
    ['level', 'pump:a:flow', ['pump-a:flow']],
    ['failed', 'pump:a', ['pump-a:state', 'pump-a:flow']],
    ['failed', 'list:pump', ['cpu', 'memory']],
  ])('has the charts of %s %s', (kind, resource, ids) => {
    const series = stored.map((name) => ({ resource: name }));
    const charts = chartsOfAlert(alertOf({ kind, resource }), new Map(), [], series);
    expect(charts.map(({ id }) => id)).toEqual(ids);
  });

  it('has no chart for a column without values', () => {
    const items = [{ name: 'a', state: 'failed' }];
    const list = { kind: 'pump', columns: [{ name: 'noise' }, { name: 'flow' }], items };
    const series = stored.map((name) => ({ resource: name }));
    const alert = alertOf({ kind: 'failed', resource: 'pump:a' });
    const charts = chartsOfAlert(alert, new Map(), [{ list } as HostList], series);
    expect(charts.map(({ id }) => id)).toEqual(['pump-a:state', 'pump-a:flow']);
  });

  const [HOUR_MS, DAY_MS] = [60 * MINUTE_MS, 1_440 * MINUTE_MS];
  const since_ms = 100 * DAY_MS;

  it.each([0, 9 * MINUTE_MS, 41 * MINUTE_MS, 15 * HOUR_MS, 17 * HOUR_MS, 40 * DAY_MS])(
    'covers all of an alert that lasts %i ms, whether active or cleared',
    (lengthMs) => {
      const endMs = since_ms + lengthMs;
      const cleared = alertOf({ since_ms, cleared_ms: endMs });
      for (const [alert, nowMs] of [
        [alertOf({ since_ms }), endMs],
        [cleared, endMs + MINUTE_MS],
        [cleared, endMs + 9 * DAY_MS],
      ] as const) {
        for (const span of [spanAt(rangeOfAlert(alert, nowMs), nowMs), spanOfAlert(alert, nowMs)]) {
          expect(span.fromMs).toBeLessThan(since_ms);
          expect(span.toMs).toBeGreaterThanOrEqual(endMs);
          expect(span.toMs - span.fromMs).toBeLessThanOrEqual(6 * lengthMs + 15 * MINUTE_MS);
        }
      }
    },
  );

  it('has live charts while the alert is active', () => {
    const range = rangeOfAlert(alertOf({ since_ms }), since_ms + 30 * MINUTE_MS);
    expect(range).toEqual({ kind: 'last', length: '1h' });
  });

  it('covers all episodes of a recurring alert, but not the quiet time since', () => {
    const [latest_ms, ended_ms] = [since_ms + 3 * HOUR_MS, since_ms + 4 * HOUR_MS];
    const recurrence = { episodes: 3, first_ms: 0, latest_ms, ended_ms };
    const alert = alertOf({ since_ms, progress: { revision: 1, recurrence } });
    expect(rangeOfAlert(alert, since_ms + DAY_MS)).toMatchObject({
      fromMs: since_ms - HOUR_MS,
      toMs: ended_ms + HOUR_MS,
    });
  });

  it('has an address for any id', () => {
    expect(parseHash(formatHash({ alert: 'a/b?' }))).toMatchObject({
      view: 'alert',
      alert: 'a/b?',
    });
    expect(parseHash('#/alerts/').view).toBe('alerts');
  });

  it('keeps the gaps of small charts', () => {
    expect(pathOf([-2, 0, null, 2])).toBe('M0.5 1h0L1.5 0.5M3.5 0h0');
    expect(pathOf([null, 7])).toBe('M1.5 0.5h0');
  });
});
