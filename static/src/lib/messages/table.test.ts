import { expect, it } from 'vitest';
import { alertOf } from '../alerts/fixtures';
import { storeOf } from '../live/fixtures';
import * as messages from './table';

it('a late host says when it was last seen', () => {
  const store = storeOf({ host: 'a', level: 0, receivedMs: 0 });
  expect(messages.hostProblems(store, 0, [], 4_000)[0]).toMatch(/^Last seen 4\ss ago$/);
});

it('a warning without an alert is counted until its name is known', () => {
  const items = { failed: 0, warning: 1, unknown: 0, unknown_lists: 0 };
  const store = storeOf({ host: 'a', receivedMs: 0, info: { items } });
  const reboot = { host: 'a', kind: 'reboot', name: 'required', values: {}, facts: {} };
  const named = [messages.itemProblem(reboot, [])];
  expect(messages.hostProblems(store, 0, [], 0)).toEqual(['1 warning']);
  expect(messages.hostProblems(store, 0, [], 0, named)).toEqual(['Reboot required']);
});

it('critical alerts come before warnings, and usage is no problem', () => {
  const store = storeOf({ host: 'a', level: 2 });
  const text = (summary: string) => ({ summary, cause: '' });
  const alerts = [
    alertOf({ level: 'MEDIUM', text: text('Memory') }),
    alertOf({ level: 'HIGH', text: text('Drive') }),
  ];
  expect(messages.hostProblems(store, 0, [], 0)).toEqual([]);
  expect(messages.hostProblems(store, 0, alerts, 0)).toEqual(['Drive', 'Memory']);
});

it('a raised level of usage names its resources', () => {
  const store = storeOf(
    { host: 'a', level: 2, info: { causes: ['disk:/', 'swap'] } },
    { host: 'b', level: 1 },
    { host: 'c', level: 0 },
  );
  const causes = (index: number) => messages.usageCauses(store, index)?.split('.')[0];
  expect([0, 1, 2].map(causes)).toEqual([
    'High usage: Disk /, Swap',
    'Medium usage: CPU',
    undefined,
  ]);
});

it('back-filled samples are counted', () => {
  expect(messages.backFilling(1_200)).toContain('1,200 so far');
  expect(messages.backFilling(undefined)).not.toContain('so far');
});

it('times are local and in UTC', () => {
  const receivedMs = Date.UTC(2026, 10, 20, 19, 45);
  const { columns } = storeOf({ host: 'a', receivedMs, timestampMs: receivedMs + 3_000 });
  const text = messages.sampleTimes(columns, 0);
  expect(text).toContain('(2026-11-20 19:45:03 UTC)');
  expect(text).toContain('(2026-11-20 19:45:00 UTC)');
});
