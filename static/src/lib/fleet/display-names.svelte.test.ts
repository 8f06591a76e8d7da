import { afterEach, expect, it, vi } from 'vitest';
import { connection } from '../live/connection.svelte';
import { batchOf } from '../live/fixtures';
import { checkTitle, hostTitle } from './display-names.svelte';
import { fleet } from './fleet.svelte';

afterEach(() => vi.unstubAllGlobals());

it('calls a host by its display name, or else by its name', () => {
  fleet.apply(
    batchOf({ 0: { host: 'nas', info: { display_name: 'Büro NAS' } }, 1: { host: 'db' } }),
  );
  expect(['nas', 'db', 'gone'].map(hostTitle)).toEqual(['Büro NAS', 'db', 'gone']);
});

it('requests the display names of checks when the server announces some', async () => {
  const checks = [{ name: 'shop', display_name: 'My Shop' }, { name: 'blog' }];
  vi.stubGlobal('document', { baseURI: 'http://hub.test/' });
  vi.stubGlobal('fetch', () => Promise.resolve(Response.json({ checks })));
  const counts = { revision: 1, up: 2, down: 0, unknown: 0 };
  connection.checks = { ...counts, names: 7 };
  await vi.waitFor(() => {
    expect(['shop', 'blog'].map(checkTitle)).toEqual(['My Shop', 'blog']);
  });
  connection.checks = counts;
  expect(checkTitle('shop')).toBe('shop');
});
