import { describe, expect, it } from 'vitest';
import { KINDS } from '../alerts/kinds';
import { alertOf } from '../alerts/sample';
import * as words from './alerts';

const ofHost = { id: 'a', host: 'web-1', since_ms: 1, timestamp_ms: 1 };

describe('an alert in words', () => {
  it.each([
    [alertOf(), 'Level · CPU'],
    [alertOf({ resource: 'disk:/var' }), 'Level · Disk /var'],
    [{ ...ofHost, kind: 'silent' as const }, 'Offline'],
    [{ ...ofHost, kind: 'smoke' as never }, 'smoke'],
  ])('%#: names the rule', (alert, rule) => {
    expect(words.rule(alert)).toBe(rule);
  });

  it('exists for every kind', () => {
    for (const kind of KINDS) {
      expect(words.condition({ ...ofHost, kind })).not.toBe('');
      expect(words.kindWord(kind)).not.toBe(kind);
    }
  });

  it('names all hosts where it is about the pipeline', () => {
    expect(words.hostName('resources.pipeline')).toBe('All hosts');
    expect(words.hostName('web-1')).toBe('web-1');
  });
});

it('alerts are counted', () => {
  expect(words.listed(1, 1, 0)).toBe('1 alert, 0 open');
  expect(words.listed(3, 1_200, 2)).toBe('3 of 1,200 alerts, 2 open');
  expect(words.ofHost(1, [alertOf()])).toMatch(/^1 alert: CPU at 93% \(as of .+\)$/);
  expect(
    words.ofHost(
      7,
      Array.from({ length: 7 }, () => alertOf()),
    ),
  ).toMatch(/^7 alerts: .*, 2 more$/);
});

it('a silence names its host and rule', () => {
  const silence = { id: 's', host: 'web-1', from_ms: 1, until_ms: 2, by: 'Ada' };
  expect(words.silenced(silence)).toBe('web-1');
  expect(words.silenced({ ...silence, resource: 'cpu' })).toBe('web-1, CPU');
  expect(words.silenced({ ...silence, kind: 'level', resource: 'cpu' })).toBe('web-1, Level · CPU');
});

it('a failure has the words of the server, if it answered', () => {
  expect(words.failure(undefined)).toMatch(/cannot be reached/);
  expect(words.failure('the broker is away.')).toBe('The server answered: the broker is away.');
});

it('a mark names its alerts and their time', () => {
  expect(words.marks([alertOf()])).toMatch(/^CPU at 93%, .* – now$/);
  expect(words.marksUtc([alertOf({ since_ms: 5_000 })])).toBe('1970-01-01 00:00:05 UTC – now');
  const over = [
    alertOf({ since_ms: 9_000, cleared_ms: 61_000 }),
    alertOf({ since_ms: 2_000, cleared_ms: 3_000 }),
  ];
  expect(words.marksUtc(over)).toBe('1970-01-01 00:00:02 UTC – 1970-01-01 00:01:01 UTC');
  expect(words.marks(Array.from({ length: 5 }, () => alertOf()))).toMatch(/^5 alerts: .*; …$/);
});

it('the figures of an active alert have the time of its last message', () => {
  const [atMs, nowMs] = [3e9, 4e9];
  expect(words.asOf(alertOf({ timestamp_ms: atMs }), nowMs)).toBe(
    `as of ${words.moment(atMs, nowMs)}`,
  );
  expect(words.asOf(alertOf({ cleared_ms: atMs }), nowMs)).toBe('');
  expect(words.asOf({ ...ofHost, kind: 'silent' }, nowMs)).toBe('');
  expect(words.moment(atMs, atMs).length).toBeLessThan(words.moment(atMs, nowMs).length);
  expect(words.moment(9e15, nowMs)).toBe('–');
});

describe('the end of an alert', () => {
  it('is called a recovery only when it is one', () => {
    const others = ['replaced', 'host_removed', 'rule_removed', 'forgotten', 'gone'] as const;
    expect(
      new Set([...others, 'recovered' as const, undefined].map((one) => words.end(one))).size,
    ).toBe(7);
    expect(words.end('recovered')).toBe('Recovered');
    expect(words.end('rule_removed', { missing: true })).toBe('Dismissed');
    expect(words.end('newer' as never)).toBe('Ended');
    expect(words.mark(alertOf({ cleared_ms: 1, reason: 'gone' }))).toContain('No longer reported');
  });
});
