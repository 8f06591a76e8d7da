/** Sends one request for each of many items, a few at a time. */

import { RequestError } from '../request';

/**
 * The number of concurrent requests. Browsers open at most six connections to a server, so this
 * leaves two for the rest of the dashboard.
 */
const AT_A_TIME = 4;

/**
 * Give up after this many failures in a row: the server is down, and each request may take 15 s.
 */
const MAX_FAILURES = 8;

export interface BulkOutcome<Item> {
  /** The items that failed or were not tried. */
  readonly left: readonly Item[];
  /** The last failure. */
  readonly error: RequestError | undefined;
}

/**
 * `onDone` is called after each success. Once `isCancelled` returns true, no further request
 * begins.
 */
export async function sendEach<Item>(
  items: readonly Item[],
  send: (item: Item) => Promise<void>,
  onDone: () => void,
  isCancelled = () => false,
): Promise<BulkOutcome<Item>> {
  const left = new Set(items);
  const waiting = items.values();
  let error: RequestError | undefined;
  let failures = 0;

  async function work() {
    for (const item of waiting) {
      if (isCancelled() || failures >= MAX_FAILURES) return;
      try {
        await send(item);
        left.delete(item);
        failures = 0;
        onDone();
      } catch (thrown) {
        if (!(thrown instanceof RequestError)) throw thrown;
        error = thrown;
        // The user has declined to create the first admin, so do not ask again for each item.
        failures += thrown.code === 'needs_first_admin' ? MAX_FAILURES : 1;
      }
    }
  }

  await Promise.all(Array.from({ length: AT_A_TIME }, work));
  return { left: [...left], error };
}
