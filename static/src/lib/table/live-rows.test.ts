import { expect, it } from 'vitest';
import { LiveRows } from './live-rows';

it('a row is called for samples of its own host, until it is gone', () => {
  let change: (indices: Uint32Array) => void = () => undefined;
  const rows = new LiveRows({
    onChange(listener) {
      change = listener;
      return () => undefined;
    },
  });
  rows.start();
  const called: string[] = [];
  const stop = rows.subscribe(3, () => called.push('old'));
  change(Uint32Array.of(1, 3));
  // Svelte may create the new row of a host before it removes the old one.
  const stopNew = rows.subscribe(3, () => called.push('new'));
  stop();
  change(Uint32Array.of(3));
  stopNew();
  change(Uint32Array.of(3));
  expect(called).toEqual(['old', 'new']);
});
