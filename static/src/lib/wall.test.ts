import { expect, it } from 'vitest';
import { HostStore } from './fleet/store';
import { layout, worst } from './wall';

const NOW_MS = 1_000_000;

function fleetOf(count: number) {
  const store = new HostStore();
  for (let i = 0; i < count; i += 1) store.setInfo(i, { host: `h-${i}` });
  store.columns.receivedMs.fill(NOW_MS);
  store.columns.level.fill(0);
  return { store, indices: Uint32Array.from(store.all()) };
}

it('hosts with open alerts come first, then the worst statuses, and a busy host is healthy', () => {
  const { store, indices } = fleetOf(10_000);
  store.columns.level[5_000] = 2;
  store.columns.cpu[5_000] = 99;
  store.columns.receivedMs[6_000] = 0;
  store.statuses = new Map([
    ['h-7000', 'warning'],
    ['h-8000', 'critical'],
    ['h-9000', 'offline'],
    ['h-9999', 'warning'],
  ]);
  expect(worst(indices, 7, new Set([9_999]), store, NOW_MS)).toEqual({
    hosts: ['h-9999', 'h-9000', 'h-8000', 'h-6000', 'h-7000', 'h-0', 'h-5000'],
    counts: { offline: 1, critical: 1, unknown: 1, warning: 2, paused: 0, off: 0, ok: 9_995 },
  });
});

it('the fullest hosts of a status are chosen, and listed by name', () => {
  const { store, indices } = fleetOf(20);
  store.columns.disk[10] = 60;
  store.columns.cpu[2] = 30;
  expect(worst(indices, 2, new Set(), store, NOW_MS).hosts).toEqual(['h-2', 'h-10']);
});

it('a host whose alert is silenced stays ahead of healthy ones', () => {
  const { store, indices } = fleetOf(20);
  store.statuses = new Map([['h-5', 'warning']]);
  store.columns.cpu[2] = 20;
  expect(worst(indices, 2, new Set(), store, NOW_MS, new Set([19])).hosts).toEqual(['h-5', 'h-19']);
});

it('a wall has a tile for each host, up to 64', () => {
  expect([1, 30, 200, 10_000].map((hosts) => layout(hosts, 2_520, 1_320))).toEqual([
    { tiles: 1, columns: 1 },
    { tiles: 30, columns: 6 },
    { tiles: 64, columns: 8 },
    { tiles: 64, columns: 8 },
  ]);
});

it('a small screen has fewer tiles', () => {
  expect(layout(200, 376, 780)).toEqual({ tiles: 16, columns: 2 });
  expect(layout(0, 0, 0)).toEqual({ tiles: 0, columns: 1 });
});
