import { describe, expect, it } from 'vitest';
import { Semaphore } from './semaphore';

/** A task that ends when the test calls `end`. */
function task() {
  let end = () => {
    // Replaced when the task begins.
  };
  let hasBegun = false;
  const run = () =>
    new Promise<void>((resolve) => {
      hasBegun = true;
      end = resolve;
    });
  return {
    run,
    end: () => {
      end();
    },
    hasBegun: () => hasBegun,
  };
}

const signal = () => new AbortController().signal;
const settled = () => new Promise((resolve) => setTimeout(resolve));

describe('a semaphore', () => {
  it('runs up to its limit, and then the next in order', async () => {
    const semaphore = new Semaphore(2);
    const tasks = [task(), task(), task(), task()];
    const runs = tasks.map((one) => semaphore.run(signal(), one.run));
    await settled();
    expect(tasks.map((one) => one.hasBegun())).toEqual([true, true, false, false]);
    tasks[1]?.end();
    await runs[1];
    await settled();
    expect(tasks.map((one) => one.hasBegun())).toEqual([true, true, true, false]);
    for (const i of [0, 2]) tasks[i]?.end();
    await settled();
    tasks[3]?.end();
    await Promise.all(runs);
  });

  it('runs the next task after one that failed', async () => {
    const semaphore = new Semaphore(1);
    const failed = semaphore.run(signal(), () => Promise.reject(new Error('no')));
    const next = semaphore.run(signal(), () => Promise.resolve(5));
    await expect(failed).rejects.toThrow('no');
    expect(await next).toBe(5);
  });

  it('forgets a waiting task that is cancelled', async () => {
    const semaphore = new Semaphore(1);
    const first = task();
    const running = semaphore.run(signal(), first.run);
    const impatient = new AbortController();
    const second = task();
    const waiting = semaphore.run(impatient.signal, second.run);
    const third = semaphore.run(signal(), () => Promise.resolve('third'));
    impatient.abort(new Error('cancelled'));
    await expect(waiting).rejects.toThrow('cancelled');
    await settled();
    first.end();
    await running;
    expect(await third).toBe('third');
    expect(second.hasBegun()).toBe(false);
  });
});
