import { flushSync } from 'svelte';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Loader, refresher, type LoaderOptions } from './loader.svelte';
import { RequestError } from './request';

interface Call {
  readonly query: string;
  readonly signal: AbortSignal;
  readonly resolve: (response: string) => void;
  readonly reject: (error: RequestError) => void;
}

let query: string | undefined = $state();
let calls: Call[];
let stop: (() => void) | undefined;

function start(options: LoaderOptions<string, string> = {}): Loader<string> {
  const read = (query: string, signal: AbortSignal) =>
    new Promise<string>((resolve, reject) => calls.push({ query, signal, resolve, reject }));
  let loader!: Loader<string>;
  stop = $effect.root(() => {
    loader = new Loader(() => query, { read, ...options });
  });
  return loader;
}

async function pass(milliseconds = 0) {
  flushSync();
  await vi.advanceTimersByTimeAsync(milliseconds);
}

beforeEach(() => {
  vi.useFakeTimers();
  [query, calls] = ['a', []];
});

afterEach(() => {
  stop?.();
  vi.useRealTimers();
});

it('a new query cancels the request, and its late response is ignored', async () => {
  const loader = start();
  await pass();
  query = 'b';
  await pass();
  expect(calls.map(({ signal }) => signal.aborted)).toEqual([true, false]);
  calls[1]?.resolve('B');
  calls[0]?.resolve('A');
  await pass();
  expect([loader.response, loader.isLoading]).toEqual(['B', false]);
  query = 'c';
  expect([loader.response, loader.latest, loader.isLoading]).toEqual([undefined, 'B', true]);
});

it('only the query that stays for the pause is sent', async () => {
  start({ pauseMs: 100 });
  await pass(99);
  query = 'ab';
  await pass(100);
  expect(calls.map(({ query }) => query)).toEqual(['ab']);
});

it('a new version reloads, and nothing is loaded without one', async () => {
  let version: number | undefined = $state();
  const loader = start({ version: () => version });
  await pass(5_000);
  expect(calls).toHaveLength(0);
  version = 1;
  await pass();
  calls[0]?.resolve('A');
  version = 2;
  await pass(5_000);
  expect([calls.length, loader.response]).toEqual([2, 'A']);
});

it.each([
  [503, 2],
  [undefined, 2],
  [400, 1],
  [403, 1],
  [404, 1],
])('status %s leads to %i requests', async (status, count) => {
  const loader = start();
  await pass();
  calls[0]?.reject(new RequestError('failed', status));
  await pass(60_000);
  expect([calls.length, loader.problem?.message]).toEqual([count, 'failed']);
});

const INTERVAL_MS = 300;

it('the first request is immediate, and later changes share one', async () => {
  const read = vi.fn(() => Promise.resolve());
  const { want } = refresher(read, INTERVAL_MS);
  want();
  await vi.advanceTimersByTimeAsync(0);
  expect(read).toHaveBeenCalledTimes(1);
  await vi.advanceTimersByTimeAsync(10 * INTERVAL_MS);
  expect(read).toHaveBeenCalledTimes(1);
  want();
  want();
  await vi.advanceTimersByTimeAsync(INTERVAL_MS);
  expect(read).toHaveBeenCalledTimes(2);
});

it('endless changes do not delay the next request', async () => {
  const read = vi.fn(() => Promise.resolve());
  const { want } = refresher(read, INTERVAL_MS);
  for (let i = 0; i < 100; i += 1) {
    want();
    await vi.advanceTimersByTimeAsync(INTERVAL_MS / 10);
  }
  expect(read.mock.calls.length).toBeGreaterThanOrEqual(9);
});

it('a change during a request leads to another one', async () => {
  const responses: (() => void)[] = [];
  const read = vi.fn(() => new Promise<void>((resolve) => responses.push(resolve)));
  const { want } = refresher(read, INTERVAL_MS);
  want();
  await vi.advanceTimersByTimeAsync(0);
  want();
  await vi.advanceTimersByTimeAsync(10 * INTERVAL_MS);
  expect(read).toHaveBeenCalledTimes(1);
  responses[0]?.();
  await vi.advanceTimersByTimeAsync(INTERVAL_MS);
  expect(read).toHaveBeenCalledTimes(2);
});

it('stopping cancels the request and prevents others', async () => {
  const signals: AbortSignal[] = [];
  const { want, stop } = refresher((signal) => {
    signals.push(signal);
    return Promise.resolve();
  }, INTERVAL_MS);
  want();
  await vi.advanceTimersByTimeAsync(0);
  want();
  stop();
  want();
  await vi.advanceTimersByTimeAsync(10 * INTERVAL_MS);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
});

it('a reader that is stopped during its first wait sends no request', async () => {
  const read = vi.fn(() => Promise.resolve());
  const { want, stop } = refresher(read, INTERVAL_MS, 100);
  want();
  await vi.advanceTimersByTimeAsync(99);
  stop();
  await vi.advanceTimersByTimeAsync(INTERVAL_MS);
  expect(read).not.toHaveBeenCalled();
});
