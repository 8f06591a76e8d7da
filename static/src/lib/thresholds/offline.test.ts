import { expect, it } from 'vitest';
import EXAMPLE from '../../../../docs/reference/rules.md?raw';
import { offlineEdits, offlineHosts, offlineOf } from './offline';

const files = {
  own: {
    default: { silent: { at_least: 120 } },
    group: [{ hosts: '{pc,mac}-*', labels: { site: 'home' }, rules: { expected_offline: true } }],
  },
  page: { host: { nas: { silent: { at_least: '5m' } }, db: { paused: true } } },
};
const HOME = { site: 'home' };

it('the default delays are those of the observer', () => {
  const { delay, shutdownDelay } = offlineOf({ own: {}, page: {} }, undefined, {});
  expect(EXAMPLE).toContain(`\nat_least = "${delay}"`);
  expect(EXAMPLE).toContain(`[default.stopped]\nhold = "${shutdownDelay}"`);
});

it('a host inherits from all hosts and from its groups', () => {
  expect(offlineOf(files, 'pc-1', HOME)).toMatchObject({ isOftenOff: true, delay: '120s' });
  expect(offlineOf(files, 'pc-1', {}).isOftenOff).toBe(false);
  expect(offlineOf(files, 'nas', HOME)).toMatchObject({ isOftenOff: false, delay: '5m' });
  expect(offlineHosts(files)).toEqual(['nas']);
});

it('an inherited value is not stored for a host', () => {
  expect(offlineEdits(files, 'nas', {}, { delay: '120s', isOftenOff: false })).toEqual([
    { path: ['host', 'nas', 'silent', 'at_least'], value: null },
  ]);
  expect(offlineEdits(files, 'pc-1', HOME, { isOftenOff: false })).toEqual([
    { path: ['host', 'pc-1', 'expected_offline'], value: false },
  ]);
});
