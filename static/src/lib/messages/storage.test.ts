import { expect, test } from 'vitest';
import type { AlertEntry } from '../generated';
import { storageNotices } from './storage';

const observerAlerts = (resource: string, note: string): AlertEntry => ({
  id: resource,
  host: 'resources.pipeline',
  kind: 'failed',
  resource,
  note,
  since_ms: 1,
  timestamp_ms: 1,
});

test('a full disk and a damaged state of the observer are notices with their remedy', () => {
  const notices = storageNotices(
    [{ kind: 'disk_full', text: 'make room' }],
    [
      observerAlerts('hub-database', 'run `resources repair`'),
      observerAlerts('notification:phone', '403'),
    ],
  );
  expect(notices.map(({ summary, next }) => `${summary} ${next}`)).toEqual([
    'The hub’s disk is full. make room',
    'A database of the hub is damaged. run `resources repair`',
  ]);
});

test('a state on a read-only disk is not called damaged', () => {
  const alert = {
    ...observerAlerts('hub-database', 'check that disk'),
    item: { problem: 'cannot be written' },
  };
  expect(storageNotices([], [alert])[0]?.summary).toBe('A database of the hub cannot be written.');
});
