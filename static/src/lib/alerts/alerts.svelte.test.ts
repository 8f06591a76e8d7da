import { expect, it } from 'vitest';
import { Alerts } from './alerts.svelte';
import { UNKNOWN_ALERTING } from './alert-mirror';
import { alertOf } from './fixtures';

it('alerts are unknown until the server has read them, and then found by host', () => {
  const alerts = new Alerts();
  expect([alerts.known, alerts.count, alerts.total, alerts.active.length]).toEqual([
    false,
    0,
    0,
    0,
  ]);
  const [one, other] = [alertOf(), alertOf({ id: 'b', host: 'db-1' })];
  // While the server is still reading, an empty list does not mean that there are no alerts.
  alerts.receive({
    status: { state: 'reading' },
    alerting: UNKNOWN_ALERTING,
    count: 0,
    total: 0,
    active: [],
  });
  expect(alerts.known).toBe(false);
  const hosts = new Map([
    ['web-1', 1],
    ['db-1', 1],
    ['old-1', 2],
  ]);
  alerts.receive({
    status: { state: 'on' },
    alerting: UNKNOWN_ALERTING,
    count: 1,
    total: 4,
    active: [one, other],
    hosts,
  });
  expect([alerts.known, alerts.count, alerts.total]).toEqual([true, 1, 4]);
  expect(alerts.of('db-1')).toEqual([other]);
  expect(alerts.of('unknown')).toEqual([]);
  expect(['db-1', 'old-1', 'unknown'].map((host) => alerts.countOf(host))).toEqual([1, 2, 0]);
});
