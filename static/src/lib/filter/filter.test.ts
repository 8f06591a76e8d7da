import { describe, expect, it } from 'vitest';
import { GRADES } from '../fleet/levels';
import { STATUSES } from '../fleet/status';
import type { HostStatus } from '../generated';
import { storeOf } from '../live/fixtures';
import {
  isEmpty,
  itemKey,
  labelTerm,
  metricTerm,
  parseFilter,
  requestedItems,
  withLabel,
  withStates,
  type Filter,
} from './filter';
import { alertMatcher, matcher, namedHost, withContainerNames } from './match';

const store = storeOf(
  { host: 'web-1.fra', level: 2, cpu: 92.3, memory: 40, receivedMs: 99_000 },
  { host: 'web-2.ams', level: 0, cpu: 12.3, disk: 81, receivedMs: 95_000 },
  { host: 'db.fra', level: 1, cpu: 30, receivedBps: 12e6, receivedMs: 10_000 },
);
store.statuses = new Map(['db.fra', 'dead'].map((host) => [host, 'offline']));
store.setInfo(0, { host: 'web-1.fra', labels: { role: 'web', place: 'Frankfurt am Main' } });

const SCRAPED = 'node:errors{device="a b",mode=">"}:value';
store.metrics.receive({
  ...{ server_time_ms: 0, replaces: true, units: ['B', '%', ''] },
  names: ['container:DB:memory', 'cpu_steal', SCRAPED],
  hosts: [
    ['web-1.fra', [2.1e9, 7, null]],
    ['web-2.ams', [2 ** 31 + 1, null, 3]],
  ],
});
const NO_PROBLEMS = { failed: 0, warning: 0, unknown: 0, unknown_lists: 0 };
store.setInfo(1, { host: 'web-2.ams', items: { ...NO_PROBLEMS, unknown_lists: 1 } });
store.setInfo(2, { host: 'db.fra', items: { ...NO_PROBLEMS, failed: 1 } });
store.itemHosts.set(itemKey({ kind: 'service', name: 'a b', state: 'ok' }), new Set(['web-1.fra']));

/** Names of the hosts that match a text. */
function found(text: string): string {
  const fits = matcher(parseFilter(text), store, 100_000, new Set([1]));
  return [...store.all()]
    .filter(fits)
    .map((index) => store.info(index)?.host)
    .join(' ');
}

const matchesName = (filter: Filter, host: string) => alertMatcher(filter, storeOf(), 0)({ host });

const everyone = 'web-1.fra web-2.ams db.fra';

describe('a filter', () => {
  it.each([
    ['', everyone],
    ['  ', everyone],
    ['FRA  web', 'web-1.fra'],
    ['"web-1"', 'web-1.fra'],
    ['web-*', 'web-1.fra web-2.ams'],
    ['*.fra', 'web-1.fra db.fra'],
    ['web', 'web-1.fra web-2.ams'],
    ['w.b', ''],
    ['w.b*', ''],
    ['level:high', 'web-1.fra'],
    ['level:HIGH,silent', 'web-1.fra db.fra'],
    ['level:high level:silent', 'web-1.fra db.fra'],
    ['cpu>80', 'web-1.fra'],
    ['cpu>=12.3 cpu<=12.3', 'web-2.ams'],
    ['cpu=12.3', 'web-2.ams'],
    ['CPU<50%', 'web-2.ams db.fra'],
    ['disk<50', ''],
    ['memory>=40', 'web-1.fra'],
    ['received>10M', 'db.fra'],
    ['received>10MB/s', 'db.fra'],
    ['received>10k cpu>50', ''],
    ['level:silent', 'db.fra'],
    ['level:unknown', 'web-2.ams'],
    ['level:low', ''],
    ['state:silent', 'db.fra'],
    ['state:late', 'web-2.ams'],
    ['state:fresh,late', 'web-1.fra web-2.ams'],
    ['state:ok', 'web-1.fra'],
    ['state:unknown,offline', 'web-2.ams db.fra'],
    ['state:critical', ''],
    ['label:role', 'web-1.fra'],
    ['label:role=WEB', 'web-1.fra'],
    ['label:role=db', ''],
    ['label:place="frankfurt am main"', 'web-1.fra'],
    ['label:constructor', ''],
    ['level:high cpu>80 fra', 'web-1.fra'],
    // Sloppy spellings, as users type them.
    ['cpu > 80', 'web-1.fra'],
    ['cpu >80 %', 'web-1.fra'],
    ['cpu≥12.3  cpu ≤ 12.3', 'web-2.ams'],
    ['cpu == 30', 'db.fra'],
    ['level: high, silent', 'web-1.fra db.fra'],
    ['web-1,db', 'web-1.fra db.fra'],
    ['web-1, db', 'web-1.fra db.fra'],
    ['web-{1,2}.*', 'web-1.fra web-2.ams'],
    ['web-?.fra', 'web-1.fra'],
    ["'web-1'", 'web-1.fra'],
    ['“web-1”', 'web-1.fra'],
    ['host:db', 'db.fra'],
    ['label:role=db,web', 'web-1.fra'],
    ['label:role=w*', 'web-1.fra'],
    ["label:place='Frankfurt am Main'", 'web-1.fra'],
    ['role:web', 'web-1.fra'],
    ['role = web', 'web-1.fra'],
    ['role:db', ''],
    ['role:', 'web-1.fra'],
    ['place:"frankfurt am main"', 'web-1.fra'],
    ['frank', 'web-1.fra'],
    ['host:frank', ''],
    ['web-?', 'web-1.fra web-2.ams'],
    ['level=high', 'web-1.fra'],
    ['cpu:>80', 'web-1.fra'],
    ['has:alerts', 'web-2.ams'],
    ['container:DB:memory>2GiB', 'web-2.ams'],
    ['container:DB:memory > 2GB', 'web-1.fra web-2.ams'],
    ['container:DB:memory=2.1G', 'web-1.fra'],
    ['cpu_steal<10', 'web-1.fra'],
    [`${metricTerm(SCRAPED)}2`, 'web-2.ams'],
    ['container:other:memory<1T', ''],
    ['has:failed', 'db.fra'],
    ['has:warning', ''],
    ['has:unknown', 'web-2.ams'],
    ['item:service:"A b"=OK', 'web-1.fra'],
    ['item:unanswered', ''],
    // An unreadable term is ignored; the others still filter.
    ['level:urgent fra', 'web-1.fra db.fra'],
  ])('%j finds %j', (text, names) => {
    expect(found(text)).toBe(names);
  });

  it.each([
    ['level:urgent', 'level'],
    ['level:', 'level'],
    ['state:dead', 'state'],
    ['cpu>a', 'number'],
    ['cpu>', 'number'],
    ['cpu>8O', 'number'],
    ['speed>3', 'unknown-metric'],
    ['constructor>3', 'unknown-metric'],
    ['has:disks', 'has'],
    ['item:', 'item'],
    ['item:db=broken', 'item'],
    ['container:db:memory>much', 'number'],
    ['label:', 'label'],
    ['label:=web', 'label'],
    ['cpu:80', 'operator'],
    ['web/1', 'name'],
    ['web-{1', 'name'],
    ['{1,2}'.repeat(20), 'name'],
  ])('reports why it cannot read %j', (term, kind) => {
    expect(parseFilter(`web ${term}`).problems).toEqual([{ term, kind }]);
  });

  it('reads a quoted term as a name, even without the closing quote', () => {
    expect(parseFilter('"level" "half').hosts).toEqual(['level', 'half']);
    expect(parseFilter('""').hosts).toEqual([]);
  });

  it('matches a pattern with many stars quickly', () => {
    const name = 'a'.repeat(200);
    const { names } = parseFilter(`${'*'.repeat(40)}x ${'*a'.repeat(40)}x`);
    const startMs = performance.now();
    expect(matchesName({ ...parseFilter(''), names }, name)).toBe(false);
    // The bound is generous: backtracking would take years, but a busy computer may stall for
    // seconds.
    expect(performance.now() - startMs).toBeLessThan(30_000);
  });

  it('matches each part of a pattern with another part of the name', () => {
    const fits = (pattern: string) => matchesName(parseFilter(pattern), 'web-1.fra');
    expect(['w*b*fra', 'web-1.fra*', '*', 'w**a', '*1*.*'].map(fits)).not.toContain(false);
    expect(['web-1.f*.fra', 'web*web*', '*fra*a', 'w*x*a'].map(fits)).not.toContain(true);
  });

  it('reads a list as whole numbers', () => {
    const fits = (host: string) => matchesName(parseFilter('web-1,web-2'), host);
    expect(['web-1', 'web-2.ams', 'web-10', 'web-21.ams'].filter(fits)).toEqual([
      'web-1',
      'web-2.ams',
    ]);
  });

  it('lets every host have alerts in a list of alerts', () => {
    expect(matcher(parseFilter('has:alerts'), store, 0)(0)).toBe(true);
    expect(matchesName(parseFilter('has:alerts'), 'gone')).toBe(true);
  });

  it('names a host by its whole name, or else by its first part', () => {
    const hosts = storeOf(
      { host: 'db-10' },
      { host: 'db-1.fra' },
      { host: 'DB-1' },
      { host: 'db-2.a' },
    );
    const named = (text: string) => namedHost(parseFilter(text), hosts);
    expect(['db-1', 'db-2', 'db', ''].map(named)).toEqual([2, 3, undefined, undefined]);
  });

  it('is empty when it lets every host through', () => {
    expect(isEmpty(parseFilter(' '))).toBe(true);
    expect(isEmpty(parseFilter('level:urgent'))).toBe(true);
    expect(isEmpty(parseFilter('a'))).toBe(false);
  });
});

it.each<[level: number, alerted: HostStatus | undefined, isLate: boolean, terms: string]>([
  [0, undefined, false, 'level:low state:ok'],
  [1, undefined, false, 'level:medium state:ok'],
  [2, undefined, false, 'level:high state:ok'],
  [NaN, undefined, false, 'level:unknown state:unknown'],
  [0, 'warning', false, 'level:medium state:warning'],
  [2, 'warning', false, 'level:high state:warning'],
  [0, 'critical', false, 'level:high state:critical'],
  [2, 'offline', true, 'level:offline state:offline'],
  [1, 'warning', true, 'level:unknown state:unknown'],
  [2, undefined, true, 'level:high state:unknown'],
  [0, 'critical', true, 'level:high state:critical'],
])('a host with level %d, alert %s and lateness %s matches %s', (level, alerted, isLate, terms) => {
  const hosts = storeOf({ host: 'a', level, receivedMs: 0 });
  if (alerted) hosts.statuses = new Map([['a', alerted]]);
  const all = [
    ...GRADES.map((grade) => `level:${grade.toLowerCase()}`),
    ...STATUSES.map((status) => `state:${status}`),
  ];
  const fits = (term: string) => matcher(parseFilter(term), hosts, isLate ? 4_000 : 0)(0);
  expect(all.filter(fits).join(' ')).toBe(terms);
});

it.each([
  ['postgres', 'item:container:postgres'],
  ['fra Postgres', 'fra item:container:postgres'],
  // These words match a host's name or label, or are not plain words.
  ['db', 'db'],
  ['frank', 'frank'],
  ['post*', 'post*'],
  ['host:postgres', 'host:postgres'],
  ['-postgres', '-postgres'],
])('with container names, the search %j means %j', (typed, meant) => {
  expect(withContainerNames(parseFilter(typed), store)).toEqual(parseFilter(meant));
});

describe('the text of a filter', () => {
  it('gets one value of a label in place of others', () => {
    expect(withLabel('web label:role=a,b zone:eu', 'role', 'db')).toBe('web zone:eu role:db');
  });

  it.each([
    ['role', 'db'],
    ['level', 'gold'],
    ['cpu', 'arm'],
    ['k8s.io/zone', 'a, b > c'],
    ['note', `Bob's "old" one`],
    ['note', ''],
  ])('for the label %s=%s finds its host', (name, value) => {
    const hosts = storeOf({ host: 'a', info: { labels: { [name]: value } } }, { host: 'b' });
    expect([0, 1].filter(matcher(parseFilter(labelTerm(name, value)), hosts, 0))).toEqual([0]);
  });

  it('can get other states, and keeps its other terms', () => {
    expect(withStates('web "a b" State:ok cpu>8', ['critical', 'warning'])).toBe(
      'state:critical,warning web "a b" cpu>8',
    );
    expect(withStates('state:ok -state:late -db', [])).toBe('-db');
    expect(withStates('level:high', ['offline'])).toBe('state:offline level:high');
  });
});

it.each([
  ['web-*', 'web-1.fra', true],
  ['web-*', 'web-9', true],
  ['web-*', 'db-9', false],
  ['role:web', 'web-2.ams', false],
  ['role:web', 'web-9', undefined],
  ['db role:web', 'web-9', false],
  ['state:silent', 'dead', true],
  ['level:silent,high', 'dead', true],
  ['level:silent', 'web-9', false],
  ['level:unknown', 'web-9', true],
  ['state:unknown', 'web-9', true],
  ['state:unknown', 'dead', false],
  ['level:low', 'web-9', false],
  ['cpu<50', 'web-9', false],
])('the filter %s, applied to an alert of %s, returns %s', (text, host, response) => {
  expect(alertMatcher(parseFilter(text), store, 100_000)({ host })).toBe(response);
});

it('the server is asked only for items that hosts do not count', () => {
  const filter = parseFilter('has:failed item:=unknown item:=ok item:service:=failed');
  expect(requestedItems(filter).map(({ state }) => state)).toEqual(['ok', 'failed']);
});

it('an alert is not ruled out by an item that the server has not searched for', () => {
  const fits = (text: string) => alertMatcher(parseFilter(text), store, 0)({ host: 'db.fra' });
  expect(fits('item:unanswered')).toBeUndefined();
  expect(fits('item:unanswered web')).toBe(false);
  expect(fits('item:service:"a b"=ok')).toBe(false);
});

describe('a negated term', () => {
  const terms = [
    'web',
    '*.fra',
    'web-1,db',
    '"db"',
    'role:web',
    'label:role=web',
    'level:high',
    'level:offline,low',
    'state:offline',
    'state:silent',
    'has:alerts',
    'has:failed',
    'cpu > 20',
    'cpu_steal>1',
    'item:service:"a b"=ok',
  ];

  it.each(terms)('matches exactly the hosts that %s does not match', (term) => {
    const others = everyone.split(' ').filter((host) => !found(term).includes(host));
    expect(found(term)).not.toBe('');
    expect(found(`-${term}`)).toBe(others.join(' '));
    expect(found(`!${term}`)).toBe(others.join(' '));
    expect(found(`${term} -${term}`)).toBe('');
  });

  it('is ignored when it cannot be read', () => {
    const kinds = parseFilter('- !level:odd').problems.map(({ term, kind }) => `${term} ${kind}`);
    expect(kinds).toEqual(['- negation', '!level:odd level']);
    expect(found('- !level:odd')).toBe(everyone);
  });

  it('of a level leaves the other levels', () => {
    expect(parseFilter('-level:low,medium').levels).toEqual(['OFFLINE', 'HIGH', 'UNKNOWN']);
  });

  it('asks the server for its items, and keeps the alerts of checks', () => {
    expect(requestedItems(parseFilter('-item:nginx'))).toHaveLength(1);
    const fits = alertMatcher(parseFilter('-role:web'), store, 100_000);
    const hosts = ['web-1.fra', 'web-2.ams', 'web-9', 'resources.checks'];
    expect(hosts.map((host) => fits({ host }))).toEqual([false, true, undefined, true]);
  });
});
