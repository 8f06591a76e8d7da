// The tested module imports a component, which needs a DOM as soon as it is loaded.
// @vitest-environment happy-dom

import { expect, it } from 'vitest';
import { OFFLINE_DEFAULTS } from '../../testing/fixtures';
import { offlineEdits } from './offline';

it('an inherited value is not stored for a host', () => {
  const file = { host: { nas: { silent: { at_least: '5m' } } } };
  expect(
    offlineEdits(file, 'nas', OFFLINE_DEFAULTS, { delay: '15s', is_often_off: false }),
  ).toEqual([{ path: ['host', 'nas', 'silent', 'at_least'], value: null }]);
  const inherited = { ...OFFLINE_DEFAULTS, is_often_off: true };
  expect(offlineEdits(file, 'pc-1', inherited, { is_often_off: false })).toEqual([
    { path: ['host', 'pc-1', 'expected_offline'], value: false },
  ]);
});
