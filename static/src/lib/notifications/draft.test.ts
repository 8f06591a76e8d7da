import { describe, expect, it } from 'vitest';
import { EVERYTHING, type Subject } from '../alerts/subjects';
import {
  channelsOf,
  editsOf,
  extrasOf,
  freeName,
  removalOf,
  singleScopeOf,
  valuesOf,
} from './draft';
import { ALL_ALERTS, routeFilters, scopeOf, type RouteScope } from './scope';
import { serviceOf } from './services';
import { proposedZone } from './zone';

const HERE = 'http://hub.example/';
const hidden = { hidden: true };
const tables = {
  own: { page_url: hidden, reaction: { ntfy: { type: 'log' } } },
  page: {
    reaction: { a: { type: 'ntfy', url: hidden, priority: 5, rate: '1/s' }, b: { type: 'log' } },
    route: [
      { to: ['a', 'b'], where: 'level=HIGH', group: '0s' },
      { to: ['b'], where: 'kind=clock' },
    ],
  },
};
const sent = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

describe('the scope of a notification', () => {
  const of = (kind: Subject['kind'], ...names: string[]) => names.map((name) => ({ kind, name }));

  it.each<[RouteScope['kind'], Subject[], string[]]>([
    ['all', [EVERYTHING], ['']],
    ['down', [EVERYTHING], ['kind=down']],
    ['offline', [EVERYTHING], ['kind=silent|stopped|pipeline']],
    ['all', of('host', 'web-1', 'db'), ['host=web-1|db']],
    ['all', of('label', 'k8s.io/role=db', 'prod'), ['labels.k8s.io/role=db', 'label:prod']],
    ['all', of('label', 'team=a|b "c*"'), ['labels.team="a|b \\"c\\*\\""']],
    [
      'down',
      [...of('group', 'Home & TV', 'Media'), ...of('check', 'job:dump')],
      ['kind=down labels.group="Home & TV"|Media', 'kind=down check=job:dump'],
    ],
  ])('%s of %j is read back from its filters', (kind, subjects, filters) => {
    expect(routeFilters({ kind, subjects, text: '' })).toEqual(filters);
    expect(scopeOf(filters)).toEqual({ kind, subjects, text: '' });
  });

  it.each([
    'labels.role=db level=HIGH',
    'labels.role="d*"',
    'host=db-*',
    'kind=down|clock',
    'role=db',
  ])('%s stays a custom filter', (text) => {
    expect(scopeOf([text])).toEqual({ ...ALL_ALERTS, kind: 'filter', text });
  });

  it('is refused with an empty filter, which would stand for every alert', () => {
    expect(() => routeFilters({ ...ALL_ALERTS, kind: 'filter', text: ' ' })).toThrow(/^Enter/);
  });
});

describe('the edits of a notification', () => {
  const [a, b] = channelsOf(tables);
  if (!a || !b) throw new Error('two are listed');
  const draft = { name: 'a', service: a.service, values: valuesOf(a.service, a.table) };

  it('keep secrets, keys without a field, and routes that were not changed', () => {
    const edits = editsOf({ ...draft, scope: singleScopeOf(a) }, a, tables, HERE);
    expect(sent(edits)).toEqual([{ path: ['reaction', 'a'], value: tables.page.reaction.a }]);
    expect(singleScopeOf(b)).toBeUndefined();
  });

  it('keep the filter that another user has changed in the meantime', () => {
    const route = [{ to: ['a'], where: 'kind=down' }];
    const now = { ...tables, page: { ...tables.page, route } };
    const extras = { ...extrasOf(a), after: '5' };
    const edits = editsOf({ ...draft, scope: singleScopeOf(a), extras }, a, now, HERE);
    expect(sent(edits.at(-1)?.value)).toEqual({ ...route[0], after: '5m' });
  });

  it('leave the routes of other notifications', () => {
    const [entry] = tables.page.route;
    const unrouted = { path: ['route'], entry, value: { ...entry, to: ['b'] } };
    const edits = editsOf({ ...draft, scope: ALL_ALERTS }, a, tables, HERE);
    expect(sent(edits.slice(1))).toEqual([
      unrouted,
      { path: ['route'], entry: {}, value: { to: ['a'], group: '0s' } },
    ]);
    expect(removalOf('a', tables).slice(1)).toEqual([unrouted]);
  });

  it('have each secret that a restored download lacks', () => {
    const missing = { ...hidden, is_missing: true };
    const hook = { type: 'webhook', url: missing, headers: { Key: missing } };
    const restored = { own: {}, page: { page_url: missing, reaction: { hook } } };
    const values = { url: HERE, 'headers.Key': 'k' };
    const edits = channelsOf(restored).flatMap((one) =>
      editsOf({ ...one, values, scope: undefined }, one, restored, HERE),
    );
    expect(sent(edits.map(({ value }) => value))).toEqual([
      { ...hook, url: HERE, headers: { Key: 'k' } },
      HERE,
    ]);
  });

  it.each(['15m', '1h', '90s'])(
    'keep a delay of %s, log lines and a summary, or remove them',
    (after) => {
      const c = { type: 'ntfy', log_lines: true, summary: 'daily', summary_at: '07:00' };
      const stored = { ...tables, page: { reaction: { c }, route: [{ to: ['c'], after }] } };
      const [before = a] = channelsOf(stored);
      const saved = (extras = extrasOf(before)) =>
        editsOf(
          { ...before, values: {}, scope: singleScopeOf(before), extras },
          before,
          stored,
          HERE,
        ).map(({ value }) => sent(value));
      expect(saved()).toEqual([c]);
      expect(saved({ ...extrasOf(undefined), summaryAt: '07:00' })).toEqual([
        { type: 'ntfy' },
        null,
        { to: ['c'] },
      ]);
    },
  );

  it('replace no other notification', () => {
    expect(freeName('ntfy', tables)).toBe('ntfy-2');
    expect(() => editsOf({ ...draft, scope: undefined }, undefined, tables, HERE)).toThrow(/name/);
  });

  it('have lists and numbers, and the address of the dashboard if none is set', () => {
    const values = { to: '"Doe, J" <j@a.b>, k@a.b,', port: '25', password: ' x ', user: '' };
    const mail = { name: 'm', service: serviceOf('email'), values, scope: undefined };
    expect(sent(editsOf(mail, undefined, { own: {}, page: {} }, HERE))).toEqual([
      {
        path: ['reaction', 'm'],
        value: { type: 'email', to: ['"Doe, J" <j@a.b>', 'k@a.b'], port: 25, password: ' x ' },
      },
      { path: ['page_url'], value: HERE },
    ]);
  });
});

it.each([
  [{ default: { quiet: [{ from: '22:00', to: '06:00' }] } }, ''],
  [{ group: [{ rules: { events: { done: { at: '03:00' } } } }] }, ''],
  [{ job: { backup: { cron: '0 3 * * *' } } }, ''],
  [{ reaction: { mail: { summary: 'daily' } } }, ''],
  [{ job: { a: { cron: '0 3 * * *', zone: 'UTC' }, b: { every: '1h' } } }, 'Asia/Tokyo'],
  [{ default: { quiet: [{ from: '22:00', to: '06:00', zone: 'UTC' }] } }, 'Asia/Tokyo'],
])('the browser’s time zone is proposed only if no schedule would move: %j', (rules, zone) => {
  expect(proposedZone({ own: rules, page: {} }, 'Asia/Tokyo')).toBe(zone);
  expect(proposedZone({ own: {}, page: rules }, 'Asia/Tokyo')).toBe(zone);
});

it('routes that differ in more than their filters are not edited as one', () => {
  const route = [
    { to: ['a'], where: 'host=nas', group: '5m' },
    { to: ['a'], where: 'check=shop' },
  ];
  const channels = channelsOf({ own: {}, page: { reaction: { a: { type: 'log' } }, route } });
  expect(channels.map(singleScopeOf)).toEqual([undefined]);
});
