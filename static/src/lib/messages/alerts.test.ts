import { describe, expect, it } from 'vitest';
import { alertOf } from '../alerts/fixtures';
import { KINDS } from '../alerts/kinds';
import * as messages from './alerts';
import { dayAndTime, listed } from './alert-list';

const describeHostAlerts = { id: 'a', host: 'web-1', since_ms: 1, timestamp_ms: 1 };

describe('an alert in words', () => {
  it.each([
    [alertOf(), 'CPU: threshold crossed'],
    [alertOf({ resource: 'disk:/var' }), 'Disk /var: threshold crossed'],
    [alertOf({ kind: 'failed', resource: 'check:job:backup' }), 'Job backup: down or failed'],
    [alertOf({ resource: 'check:job:duration' }), 'Check job response time: threshold crossed'],
    [alertOf({ kind: 'failed', resource: 'hub-pings' }), 'Web server: down or failed'],
    [{ ...describeHostAlerts, kind: 'silent' as const }, 'Host offline'],
    [{ ...describeHostAlerts, kind: 'smoke' as never }, 'smoke'],
  ])('%#: names the rule', (alert, rule) => {
    expect(messages.rule(alert)).toBe(rule);
  });

  it('exists for every kind', () => {
    for (const kind of KINDS) {
      expect(messages.condition({ ...describeHostAlerts, kind })).not.toBe('');
      expect(messages.kindName(kind)).not.toBe(kind);
    }
  });

  it('names the hub where it is about the pipeline', () => {
    expect(messages.hostName('resources.pipeline')).toBe('Monitoring hub');
    expect(messages.hostName('web-1')).toBe('web-1');
  });
});

it('alerts are counted', () => {
  expect(listed(1, 1, 0)).toBe('1 alert, 0 open');
  expect(listed(3, 1_200, 2)).toBe('3 of 1,200 alerts, 2 open');
  expect(messages.describeHostAlerts(1, [alertOf()])).toMatch(/^1 alert: CPU at 93% \(as of .+\)$/);
  expect(
    messages.describeHostAlerts(
      7,
      Array.from({ length: 7 }, () => alertOf()),
    ),
  ).toMatch(/^7 alerts: .*, 2 more$/);
});

it('a silence names its host and rule', () => {
  const silence = { id: 's', host: 'web-1', from_ms: 1, until_ms: 2, by: 'Ada' };
  expect(messages.silenced(silence)).toBe('web-1');
  expect(messages.silenced({ ...silence, resource: 'cpu' })).toBe('web-1, CPU');
  expect(messages.silenced({ ...silence, kind: 'level', resource: 'cpu' })).toBe(
    'web-1, CPU: threshold crossed',
  );
});

it('the cause is shown as the server sends it, whatever the summary says', () => {
  const text = { summary: 'Container a is unhealthy', cause: 'unhealthy: since its upgrade' };
  expect(messages.cause(alertOf({ text }))).toBe(text.cause);
});

it('a recent time names its day', () => {
  const at = (day: number, hour: number) => new Date(2027, 0, day, hour).getTime();
  expect(dayAndTime(at(1, 1), at(1, 9))).toMatch(/^Today .*1/);
  expect(dayAndTime(at(0, 23), at(1, 9))).toMatch(/^Yesterday /);
  expect(dayAndTime(at(-1, 23), at(1, 9))).toContain('30');
});

it('a mark names its alerts and their time', () => {
  expect(messages.marks([alertOf()])).toMatch(/^CPU at 93%, .* – now$/);
  expect(messages.marksUtc([alertOf({ since_ms: 5_000 })])).toBe('1970-01-01 00:00:05 UTC – now');
  const over = [
    alertOf({ since_ms: 9_000, cleared_ms: 61_000 }),
    alertOf({ since_ms: 2_000, cleared_ms: 3_000 }),
  ];
  expect(messages.marksUtc(over)).toBe('1970-01-01 00:00:02 UTC – 1970-01-01 00:01:01 UTC');
  expect(messages.marks(Array.from({ length: 5 }, () => alertOf()))).toMatch(/^5 alerts: .*; …$/);
});

it('the values of an active alert have the time of its last message', () => {
  const [atMs, nowMs] = [3e9, 4e9];
  expect(messages.asOf(alertOf({ timestamp_ms: atMs }), nowMs)).toBe(
    `as of ${messages.moment(atMs, nowMs)}`,
  );
  expect(messages.asOf(alertOf({ cleared_ms: atMs }), nowMs)).toBe('');
  expect(messages.asOf({ ...describeHostAlerts, kind: 'silent' }, nowMs)).toBe('');
  expect(messages.moment(atMs, atMs).length).toBeLessThan(messages.moment(atMs, nowMs).length);
  expect(messages.moment(9e15, nowMs)).toBe('–');
});

describe('the end of an alert', () => {
  it('is called a recovery only when it is one', () => {
    const others = ['replaced', 'host_removed', 'rule_removed', 'forgotten', 'gone'] as const;
    expect(
      new Set([...others, 'recovered' as const, undefined].map((one) => messages.end(one))).size,
    ).toBe(7);
    expect(messages.end('recovered')).toBe('Recovered');
    expect(messages.end('rule_removed', { item: { missing: true } })).toBe('Dismissed');
    expect(messages.end('rule_removed', { progress: { revision: 0, paused: true } })).toBe(
      'Paused',
    );
    expect(messages.end('rule_removed', { progress: { revision: 0, edit: 'threshold' } })).toBe(
      'Threshold changed',
    );
    expect(messages.end('newer' as never)).toBe('Ended');
    expect(messages.mark(alertOf({ cleared_ms: 1, reason: 'gone' }))).toContain(
      'No longer reported',
    );
  });
});
