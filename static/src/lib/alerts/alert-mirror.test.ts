import { describe, expect, it } from 'vitest';
import type { Alerts, HostStatus } from '../generated';
import { MAX_ACTIVE } from '../generated/constants';
import { AlertMirror } from './alert-mirror';
import { alertOf } from './fixtures';

const ON = { state: 'on' } as const;

const message = (more: Partial<Alerts>): Alerts => ({
  server_time_ms: 0,
  status: ON,
  alerting: { state: 'on', targets: [] },
  count: 1,
  total: 1,
  ...more,
});
const ids = (mirror: AlertMirror) => mirror.next()?.active.map(({ id }) => id);

describe('the mirror of active alerts', () => {
  it('hands over all alerts, newest first, and only when something changed', () => {
    const mirror = new AlertMirror();
    expect(mirror.next()).toBeUndefined();
    mirror.receive(message({ active: [alertOf(), alertOf({ id: 'b', since_ms: 200 * 60_000 })] }));
    expect(ids(mirror)).toEqual(['b', 'a']);
    expect(mirror.next()).toBeUndefined();
  });

  it('replaces the silences of a host, and all of them after a snapshot', () => {
    const mirror = new AlertMirror();
    const of = (host: string) => [{ id: host, host, from_ms: 1, until_ms: 2, by: 'Ada' }];
    const hostsAfter = (more: Partial<Alerts>) => {
      mirror.receive(message(more));
      const silences = mirror.next()?.silences;
      return silences && [...silences.keys()];
    };
    expect(hostsAfter({ active: [], silences: [['a', of('a')]] })).toEqual(['a']);
    expect(hostsAfter({ silences: [['b', of('b')]] })).toEqual(['a', 'b']);
    expect(hostsAfter({})).toBeUndefined();
    expect(hostsAfter({ silences: [['a', []]] })).toEqual(['b']);
    expect(hostsAfter({ active: [] })).toEqual([]);
  });

  it('takes changes and ends in any order, as often as they come', () => {
    const mirror = new AlertMirror();
    mirror.receive(message({ active: [alertOf(), alertOf({ id: 'b' })] }));
    const acknowledged = alertOf({ acknowledged: { by: 'Ada', at_ms: 1 } });
    mirror.receive(message({ changed: [acknowledged], cleared: ['b', 'unknown'] }));
    mirror.receive(message({ changed: [acknowledged], cleared: ['b'], count: 0 }));
    expect(mirror.next()).toMatchObject({
      ...{ status: ON, count: 0, total: 1 },
      active: [acknowledged],
    });
  });

  it('forgets all alerts when a message lists them from the beginning', () => {
    const mirror = new AlertMirror();
    mirror.receive(message({ active: [alertOf()] }));
    mirror.receive(message({ active: [], count: 0, total: 0 }));
    expect(mirror.next()).toMatchObject({ status: ON, count: 0, total: 0, active: [] });
  });

  it('knows the status of each host with alerts, and hands them over when hosts changed', () => {
    const mirror = new AlertMirror();
    const after = (more: Partial<Alerts>) => {
      mirror.receive(message(more));
      const statuses = mirror.next()?.statuses;
      return statuses && Object.fromEntries(statuses);
    };
    const one = (host: string, status?: HostStatus): Partial<Alerts> => ({
      hosts: [[host, 1]],
      statuses: status ? [[host, status]] : [],
    });
    expect(after({ active: [], ...one('a', 'offline') })).toEqual({ a: 'offline' });
    expect(after(one('b', 'warning'))).toEqual({ a: 'offline', b: 'warning' });
    expect(after({})).toBeUndefined();
    expect(after(one('a'))).toEqual({ b: 'warning' });
    expect(after({ active: [] })).toEqual({});
  });

  it('keeps why the last alerts ended', () => {
    const mirror = new AlertMirror();
    for (let id = 0; id <= MAX_ACTIVE; id += 1)
      mirror.receive(message({ reasons: [[`${id}`, 'gone']] }));
    const reasons = mirror.next()?.reasons;
    expect([reasons?.size, reasons?.get('0'), reasons?.get('1')]).toEqual([
      MAX_ACTIVE,
      undefined,
      'gone',
    ]);
  });

  it('counts the alerts of each host, listed or not, and hands that over when it changed', () => {
    const mirror = new AlertMirror();
    const hosts = () => mirror.next()?.hosts;
    const many: [string, number][] = Array.from({ length: 4_000 }, (_, i) => [`web-${i}`, 1]);
    mirror.receive(message({ active: [alertOf()], hosts: many, total: 4_000 }));
    expect(hosts()?.size).toBe(4_000);
    mirror.receive(message({ total: 4_000 }));
    expect(hosts()).toBeUndefined();
    mirror.receive(
      message({
        hosts: [
          ['web-7', 0],
          ['web-8', 2],
        ],
      }),
    );
    const counts = hosts();
    expect([counts?.size, counts?.get('web-7'), counts?.get('web-8')]).toEqual([
      3_999,
      undefined,
      2,
    ]);
    mirror.receive(message({ active: [] }));
    expect(hosts()?.size).toBe(0);
  });

  it('keeps the newest of very many', () => {
    const mirror = new AlertMirror();
    const many = Array.from({ length: MAX_ACTIVE }, (_, i) => alertOf({ id: `${i}`, since_ms: i }));
    mirror.receive(message({ active: many, total: 5_000 }));
    mirror.receive(message({ changed: [alertOf({ id: 'new', since_ms: 9_999 })], total: 5_001 }));
    const alerts = mirror.next();
    expect(alerts?.active).toHaveLength(MAX_ACTIVE);
    expect([alerts?.active[0]?.id, alerts?.active.at(-1)?.id]).toEqual(['new', '1']);
    expect(alerts?.total).toBe(5_001);
  });
});
