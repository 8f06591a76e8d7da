import { describe, expect, it } from 'vitest';
import * as messages from './host-page';

/**
 * Replaces the non-breaking space between number and unit, which makes the tests easier to read.
 */
const plain = (text: string) => text.replaceAll('\u00a0', ' ');

describe('the summary of the rules', () => {
  it('names the main thresholds that are on, and says when nobody is notified', () => {
    const thresholds = [
      { resource: 'cpu', from: 90 },
      { resource: 'memory', from_level: 'HIGH' as const },
      { resource: 'swap' },
      { resource: 'load', from: 2 },
    ];
    const rules = thresholds.map((threshold) => ({ name: '', text: '', limit: threshold }));
    const report = { rules, notifications: [], timestamp_ms: 0 };
    expect(plain(messages.rulesSummary(report))).toBe(
      'alerts for CPU at 90%, memory at high usage, load at 2 per core. Nobody is notified.',
    );
  });

  it('says that a host is paused, whatever the lines say', () => {
    const summary = (name: string, paused: boolean) =>
      messages.rulesSummary({
        rules: [{ name, text: '' }],
        notifications: [],
        paused,
        timestamp_ms: 0,
      });
    expect(summary('on hold', true)).toBe('none, as this host is paused.');
    expect(summary('paused', false)).not.toContain('paused');
  });
});

describe('the clock of a host', () => {
  it.each([
    [0, 'in sync with the hub'],
    [-49, 'in sync with the hub'],
    [400, '0.4 s ahead of the hub'],
    [-125_000, '2 min behind the hub'],
  ])('is compared with that of the server: %i ms', (offsetMs, expected) => {
    expect(plain(messages.clockOffset(offsetMs))).toBe(expected);
  });
});

describe('what memory and disks are used for', () => {
  const GIB = 1024 ** 3;

  it('is a short line below the value', () => {
    const memory = { total_bytes: 16 * GIB, used_bytes: 4 * GIB };
    expect(messages.memoryParts(memory)).toBe('');
    expect(plain(messages.memoryParts({ ...memory, cached_bytes: 9 * GIB, free_bytes: GIB }))).toBe(
      'cached 9.0 GiB · free 1.0 GiB',
    );
    expect(messages.inodes({ total: 6_553_600, used: 412_340 })).toBe('6% of 6,553,600 inodes');
    const device = {
      name: 'sda',
      reads_per_second: 12,
      writes_per_second: 85.5,
      read_bytes_per_second: 196_608,
      written_bytes_per_second: 1_400_832,
      busy_percentage: 3.4,
    };
    expect(plain(messages.diskTraffic(device))).toBe(
      'read 197 kB/s (12.0/s) · write 1.4 MB/s (85.5/s)',
    );
  });
});

describe('a duration', () => {
  it.each([
    [250, '0.25 s'],
    [10_000, '10 s'],
    [90_000, '1 min 30 s'],
    [3_600_000, '1 h'],
    [64_800_000 + 86_400_000, '1 d 18 h'],
  ])('is exact: %i ms', (widthMs, expected) => {
    expect(plain(messages.describeDuration(widthMs))).toBe(expected);
  });
});

describe('missing history', () => {
  it('is explained, with what still works', () => {
    expect(messages.describeHistoryError('failed', 'the disk is full.', true)).toBe(
      'History could not be loaded: the disk is full. Live data is still shown.',
    );
    expect(messages.describeHistoryError('failed', 'the disk is full', false)).toBe(
      'History could not be loaded: the disk is full.',
    );
    expect(messages.historyLagging('locked.')).toContain('(locked)');
  });
});
