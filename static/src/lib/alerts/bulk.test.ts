import { expect, it, vi } from 'vitest';
import { RequestError } from '../request';
import { sendEach } from './bulk';

const items = Array.from({ length: 100 }, (_, i) => i);

it('sends each item once, four at a time', async () => {
  const sent: number[] = [];
  let [running, max] = [0, 0];
  const onDone = vi.fn();
  const send = async (item: number) => {
    running += 1;
    max = Math.max(max, running);
    await Promise.resolve();
    sent.push(item);
    running -= 1;
  };
  expect(await sendEach(items, send, onDone)).toEqual({ left: [], error: undefined });
  expect([sent, max, onDone.mock.calls.length]).toEqual([items, 4, 100]);
});

it('goes on after a failure, and returns what failed', async () => {
  const error = new RequestError('no');
  const send = (item: number) => (item % 40 === 0 ? Promise.reject(error) : Promise.resolve());
  expect(await sendEach(items, send, vi.fn())).toEqual({ left: [0, 40, 80], error });
});

it('stops when the server keeps failing', async () => {
  const send = vi.fn(() => Promise.reject(new RequestError('down')));
  expect((await sendEach(items, send, vi.fn())).left).toEqual(items);
  expect(send.mock.calls.length).toBeLessThan(12);
});

it('stops at once when the first admin is declined', async () => {
  const error = new RequestError('no', 403, 'no', { code: 'needs_first_admin' });
  const send = vi.fn(() => Promise.reject(error));
  expect(await sendEach(items, send, vi.fn())).toEqual({ left: items, error });
  expect(send).toHaveBeenCalledTimes(4);
});

it('begins no request after it is cancelled', async () => {
  let isCancelled = false;
  const cancel = () => (isCancelled = true);
  const { left } = await sendEach(
    items,
    () => Promise.resolve(),
    cancel,
    () => isCancelled,
  );
  expect(left).toEqual(items.slice(4));
});
