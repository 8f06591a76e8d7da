/** Tests the logic that exists in both TypeScript and Rust. The Rust tests read the same tables. */

import { expect, it } from 'vitest';
import { statusOfAlert } from '../alerts/colour';
import { parseFilter } from '../filter/filter';
import { matcher } from '../filter/match';
import { LEVELS } from '../fleet/levels';
import { amount } from '../format';
import type { AlertEntry, HostStatus, Level } from '../generated';
import { storeOf } from '../live/fixtures';
import { percent } from '../messages/uptime';
import { filters, hosts } from './filters.json';
import hostStates from './host-states.json';
import quantities from './quantities.json';
import statuses from './statuses.json';
import uptimes from './uptimes.json';

type Quantity = [value: number, unit: string, text: string];

it.each(quantities.written as Quantity[])('writes %d %s as %s', (value, unit, text) => {
  expect(amount(value, unit).replace('\u00a0', ' ')).toBe(text);
});

it.each(quantities.read as Quantity[])('reads %d %s from %s', (bound, _, text) => {
  expect(parseFilter(`figure:a>${text}`)).toMatchObject({ comparisons: [{ bound }], problems: [] });
});

it.each(quantities.ambiguous)(
  'warns of %s, which is %d in settings and %d here',
  (text, _, bound) => {
    expect(parseFilter(`figure:a>${text}`)).toMatchObject({
      comparisons: [{ bound }],
      problems: [{ kind: 'prefix' }],
    });
  },
);

it.each(Object.entries(filters))('%s finds what a route does', (text, expected) => {
  const store = storeOf(
    ...hosts.map(({ host, level, labels }) => ({
      host,
      level: ['LOW', 'MEDIUM', 'HIGH'].indexOf(level),
      receivedMs: 0,
      info: { labels },
    })),
  );
  const matches = matcher(parseFilter(text), store, 0);
  expect(hosts.filter((_, index) => matches(index)).map(({ host }) => host)).toEqual(expected);
});

it.each(statuses as [AlertEntry, string | null][])('the alert %j is %s', (alert, status) => {
  expect(statusOfAlert(alert) ?? null).toBe(status);
});

it.each(uptimes as [number, number, string][])('%d ms at %d%% are %s', (up_ms, value, text) => {
  expect(percent({ up_ms, down_ms: 0, unknown_ms: 0, maintenance_ms: 0, percent: value })).toBe(
    text,
  );
});

type HostFacts = { level?: Level; alerted?: HostStatus } & Partial<
  Record<
    `is_${'paused' | 'late' | 'often_off' | 'blocked' | 'unwatched'}` | 'has_item_problem',
    boolean
  >
>;

it.each(hostStates as [HostFacts, string][])('a host with %j is %s', (facts, state) => {
  const nowMs = 60_000;
  const store = storeOf({
    host: 'a',
    level: facts.level ? LEVELS.indexOf(facts.level) : NaN,
    receivedMs: facts.is_late ? 0 : nowMs,
    info: {
      expected_offline: facts.is_often_off ?? false,
      items: { failed: facts.has_item_problem ? 1 : 0, warning: 0, unknown: 0, unknown_lists: 0 },
    },
  });
  store.statuses = new Map(facts.alerted ? [['a', facts.alerted]] : []);
  store.paused = new Set(facts.is_paused ? ['a'] : []);
  store.isAlerting = !facts.is_unwatched;
  store.lateCountsFromMs = facts.is_blocked ? Infinity : -Infinity;
  expect(store.status(0, nowMs)).toBe(state);
});
