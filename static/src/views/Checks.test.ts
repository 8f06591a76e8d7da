/** These tests cover the list of checks, and the page of one. */

import { expect, it } from 'vitest';
import { sampleCheck, sampleTimes } from '../lib/checks/fixtures';
import type { Checks, Uptime } from '../lib/generated';
import {
  all,
  button,
  click,
  field,
  fill,
  hash,
  one,
  open,
  pass,
  submit,
  text,
} from '../testing/dashboard';
import { HOUR_MS, LOGINS, NOW_MS, settingsOf } from '../testing/fixtures';

it('a new job is waiting in a neutral colour, and needs no attention', async () => {
  const job = { schedule: 'every day', is_paused: false, next_ms: NOW_MS + HOUR_MS };
  const checks = [sampleCheck([{}]), sampleCheck([], { name: 'backup', verdict: 'unknown', job })];
  await open('#/checks', {
    routes: (api) => {
      api.on<Checks>('GET checks', () => ({ checks }));
    },
  });
  expect(text(one('[data-check=backup] .badge'))).toBe('Waiting');
  expect(all('[data-tone=bad], [data-tone=warning]')).toEqual([]);
  expect(text()).not.toContain('Needs attention');
});

it.each([1, 2])('the command of a result has a Copy button, with %i locations', async (count) => {
  const command = 'sudo sysctl -p';
  const cause = `ping is not allowed; run: ${command}`;
  const locations = [{ vote: 'unknown', text: cause, command } as const, {}].slice(0, count);
  await open('#/checks/shop', {
    routes: (api) => {
      api.on('GET checks/shop', () => sampleCheck(locations, { verdict: 'unknown', cause }));
    },
  });
  expect(text(button('Copy').parentElement ?? undefined)).toBe(`${command} Copy`);
  expect(text()).toContain(`ping is not allowed; run: ${command} Copy`);
});

it('a paused check is listed and filtered as Paused', async () => {
  const checks = [
    sampleCheck([{}]),
    sampleCheck([], { name: 'old', verdict: 'unknown', is_paused: true }),
  ];
  await open('#/checks?state=paused', {
    routes: (api) => {
      api.on<Checks>('GET checks', () => ({ checks }));
    },
  });
  expect(all('[data-check] .badge').map((badge) => text(badge))).toEqual(['Paused']);
  expect(all('[data-state]').map((filter) => text(filter))).toEqual(['Paused 1', 'Up 1']);
});

it.each([
  ['https://shop.example.com/', 1],
  ['javascript:alert(1)', 0],
  ['https://shop.example.com/…', 0],
])('the address %s gives %i links', async (target, count) => {
  await open('#/checks/shop', {
    routes: (api) => {
      api.on('GET checks/shop', () => sampleCheck([{ target }], { every_ms: 30_000 }));
    },
  });
  expect(all('main header a[target]')).toHaveLength(count);
  expect(text()).toContain('Interval 30 s');
});

it('the form for the first check outlives the empty list, and leads to the new check', async () => {
  const checks: Checks['checks'] = [];
  await open('#/checks', {
    login: LOGINS.admin,
    routes: (api) => {
      api.on<Checks>('GET checks', () => ({ checks }));
      api.on('GET checks/site', () => sampleCheck([{}], { name: 'site' }));
      api.on('GET settings/checks', () => settingsOf());
      api.on('POST settings/checks/changes', () => ({
        id: 1,
        at_ms: NOW_MS,
        by: 'ada',
        edits: [],
      }));
    },
  });
  await click(button('Add check'));
  await fill(field('Address'), 'example.com');
  await fill(field('Name'), 'site');
  checks.push(sampleCheck([{}]));
  await pass(31_000);
  expect(all('[data-check]')).toHaveLength(1);
  await submit();
  expect(hash()).toBe('#/checks/site');
});

it('a running outage has one duration, and the chart opens on a range that shows it', async () => {
  const [lengthMs, fromMs] = [100.5 * 60_000, NOW_MS - 24 * HOUR_MS];
  const total = sampleTimes({ up_ms: 24 * HOUR_MS - lengthMs, down_ms: lengthMs });
  const uptime: Uptime = {
    first_ms: 0,
    periods: [{ period: '24h', from_ms: fromMs, step_ms: 24 * HOUR_MS, total, bars: [total] }],
    outages: [{ from_ms: NOW_MS - lengthMs, cause: 'refused', places: [] }],
    omitted_outages: 0,
    months: [],
    time_zone: 'UTC',
  };
  const check = sampleCheck([{ vote: 'down' }], { verdict: 'down', since_ms: NOW_MS - HOUR_MS });
  await open('#/checks/shop', {
    routes: (api) => {
      api.on('GET checks/shop', () => check);
      api.on('GET checks/shop/uptime', () => uptime);
    },
  });
  await pass(45_000);
  expect(text().match(/[\d.]{1,3} min/g)).toEqual(['101 min', '101 min', '101 min']);
  expect(text(button(/^Time range/))).toBe('Last 6 hours');
});
