import { describe, expect, it } from 'vitest';
import { KINDS } from '../alerts/kinds';
import { alertOf } from '../alerts/sample';
import * as words from './alerts';

const ofHost = { id: 'a', host: 'web-1', since_ms: 1, timestamp_ms: 1 };

const plain = (text: string) => text.replaceAll('\u00a0', ' ');

describe('an alert in words', () => {
  it.each([
    [alertOf(), 'CPU at 93%', 'Level · CPU'],
    [alertOf({ resource: 'disk:/var', percentage: 91 }), 'Disk /var at 91%', 'Level · Disk /var'],
    [alertOf({ kind: 'flapping' }), 'CPU keeps crossing its limit', 'Flapping · CPU'],
    [{ ...ofHost, kind: 'silent' as const }, 'Sends nothing', 'Offline'],
    [{ ...ofHost, kind: 'smoke' as never }, 'Host: smoke', 'smoke'],
  ])('%#: names the problem and the rule', (alert, condition, rule) => {
    expect(words.condition(alert)).toBe(condition);
    expect(words.rule(alert)).toBe(rule);
  });

  it.each([
    ['level', 'load', { value: 2.456, unit: 'per core' }, 'Load at 2.46 per core'],
    ['level', 'iowait', { value: 41, unit: '%' }, 'I/O wait at 41%'],
    ['level', 'inodes:/var', { value: 95, unit: '%' }, 'Inodes of /var at 95%'],
    [
      'level',
      'temperature',
      { value: 96, unit: '°C', sensor: 'Core 0' },
      'Temperature of Core 0 at 96 °C',
    ],
    ['level', 'network:eth0:1', { value: 2e6, unit: 'B/s' }, 'Traffic of eth0:1 at 2.0 MB/s'],
    ['level', 'figure:queue', { value: 0 }, 'queue at 0'],
    ['unusual', 'cpu', { value: 80, unit: '%' }, 'CPU at 80% is unusual'],
    ['filling', 'disk:/', {}, 'Disk / is filling'],
    ['missing', 'event:backup.done', {}, 'backup.done is missing'],
    ['failed', 'service:nginx.service', {}, 'nginx.service failed'],
    ['failed', 'container:mail', {}, 'Container mail has a problem'],
    ['failed', 'check:db.example.com:5432', {}, 'Check db.example.com:5432 has a problem'],
    ['failed', 'list:container', {}, 'List “container” is unknown'],
    [
      'level',
      'container:db:memory',
      { value: 2 ** 31, unit: 'B' },
      'Container db memory at 2.0 GiB',
    ],
    ['level', 'disk_free:/var', { value: 2 ** 30, unit: 'B' }, 'Free space of /var at 1.0 GiB'],
    ['level', 'cpu_steal', { value: 12, unit: '%' }, 'Steal at 12%'],
  ] as const)('names %s of %s with its value', (kind, resource, details, condition) => {
    expect(plain(words.condition({ ...ofHost, kind, resource, details }))).toBe(condition);
  });

  it('does not call an item with a warning failed', () => {
    const alert = { ...ofHost, kind: 'failed', resource: 'battery:BAT0', level: 'MEDIUM' } as const;
    expect(words.condition(alert)).toBe('Battery BAT0 needs attention');
  });

  it('names its cause', () => {
    const cause = (more: Parameters<typeof alertOf>[0]) => plain(words.cause(alertOf(more)));
    const processes = [
      { pid: 1, name: 'ffmpeg', cpu_percentage: 81.2, memory_bytes: 2 ** 30 },
      { pid: 2, name: 'idle', cpu_percentage: 0.2, memory_bytes: 2 ** 20 },
    ];
    expect(cause({})).toBe('');
    expect(cause({ details: { processes } })).toBe('ffmpeg 81%');
    expect(cause({ resource: 'memory', details: { processes } })).toBe(
      'ffmpeg 1.0 GiB, idle 1.0 MiB',
    );
    expect(cause({ details: { usual: [5, 35], unit: '%' } })).toBe('usually 5% to 35%');
    expect(cause({ details: { full_in_ms: 18e6, growth_bytes_per_hour: 2 ** 31 } })).toBe(
      'full in 5 h, grows by 2.0 GiB per hour',
    );
    expect(cause({ details: { growth_bytes_per_hour: -5 } })).toBe('not growing');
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

describe('the alerts about Resources itself', () => {
  it('name the largest items before the processes', () => {
    const processes = [{ pid: 1, name: 'pg', cpu_percentage: 99, memory_bytes: 1 }];
    const note = 'container db uses 62 % of the CPU';
    const alert = {
      ...ofHost,
      kind: 'level' as const,
      resource: 'cpu',
      note,
      details: { processes },
    };
    expect(words.cause(alert)).toBe(`${note}; pg 99%`);
  });

  it('name two machines under one name, with the note as the cause', () => {
    const alert = {
      ...ofHost,
      kind: 'failed' as const,
      resource: 'host-name',
      note: '8 and 16 GiB',
    };
    expect(words.condition(alert)).toBe('Two machines use this name');
    expect(words.cause(alert)).toBe('8 and 16 GiB');
  });

  it('name a target that keeps failing, and an observer without the broker', () => {
    const own = { ...ofHost, host: 'resources.pipeline' };
    const failing = { ...own, kind: 'failed' as const, resource: 'notification:phone' };
    expect(words.condition(failing)).toBe('Notifications to phone keep failing');
    const cutOff = { ...own, kind: 'pipeline' as const, note: 'no connection' };
    expect(words.condition(cutOff)).toBe('Alerting receives no samples');
  });
});

describe('the end of an alert', () => {
  it('is called a recovery only when it is one', () => {
    const others = ['replaced', 'host_removed', 'rule_removed', 'forgotten', 'gone'] as const;
    expect(new Set([...others, 'recovered' as const, undefined].map(words.end)).size).toBe(7);
    expect(words.end('recovered')).toBe('Recovered');
    expect(words.end('newer' as never)).toBe('Ended');
    expect(words.mark(alertOf({ cleared_ms: 1, reason: 'gone' }))).toContain('No longer reported');
  });
});
