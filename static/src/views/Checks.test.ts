/** These tests cover the list of checks. */

import { expect, it } from 'vitest';
import { sampleCheck } from '../lib/checks/fixtures';
import type { Checks } from '../lib/generated';
import { all, one, open, text } from '../testing/dashboard';
import { HOUR_MS, NOW_MS } from '../testing/fixtures';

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
