/** Loads data for a view over HTTP: cancels outdated requests, reloads on changes, and retries. */

import { untrack } from 'svelte';
import { Backoff } from './backoff';
import { apiUrl, request, RequestError } from './request';

/** Limits reloads, because in a large fleet the version changes all the time. */
const MIN_RELOAD_MS = 1_000;

export interface LoaderOptions<Body, Query> {
  /**
   * Sends the request, and throws `RequestError`. By default the query is fetched as an API path.
   */
  readonly read?: (query: Query, signal: AbortSignal) => Promise<Body>;
  /** A change of this value triggers a reload. While it is `undefined`, nothing is requested. */
  readonly version?: () => unknown;
  /** The minimum time between two requests for the same query. */
  readonly minReloadMs?: number;
  /** Debounces typing: how long a query must stay the same before it is sent. */
  readonly pauseMs?: number | ((query: Query) => number);
  /** Whether an error is worth a retry. By default, errors of the network and the server are. */
  readonly isTemporary?: (problem: RequestError) => boolean;
}

/** Statuses that are not retried. 401 is retried, because signing in again fixes it. */
const FINAL_STATUSES = [400, 403, 404];

const isServerProblem = ({ status = 0 }: RequestError): boolean => !FINAL_STATUSES.includes(status);

export class Loader<Body, Query = string> {
  /** Why the last request for the current query failed. */
  problem: RequestError | undefined = $state.raw();
  #newest: { readonly key: string; readonly response: Body } | undefined = $state.raw();
  #reloads = $state(0);
  readonly #query: () => Query | undefined;
  /** The query as JSON, so that queries are compared by value. */
  readonly #key = $derived.by(() => JSON.stringify(this.#query()) as string | undefined);

  /** Loads nothing while `query` returns `undefined`. Creates effects: call it during setup. */
  constructor(query: () => Query | undefined, options: LoaderOptions<Body, Query> = {}) {
    this.#query = query;
    const version = $derived(options.version ? options.version() : 0);
    $effect(() => {
      const key = this.#key;
      this.problem = undefined;
      if (key === undefined) return undefined;
      const { want, stop } = untrack(() => this.#start(key, query() as Query, options));
      $effect(() => {
        // `#reloads` is never negative. It is read so that `reload` reruns this effect.
        if (this.#reloads >= 0 && version !== undefined) want();
      });
      return stop;
    });
  }

  /** The response to the current query. It is kept when a reload fails. */
  get response(): Body | undefined {
    return this.#newest?.key === this.#key ? this.#newest?.response : undefined;
  }

  /** The newest response, even if it belongs to an earlier query. Views use it to avoid flicker. */
  get latest(): Body | undefined {
    return this.#newest?.response;
  }

  /** Whether the current query has neither a response nor an error yet. */
  get isLoading(): boolean {
    return this.#key !== undefined && this.#newest?.key !== this.#key && !this.problem;
  }

  /** Whether the server responded with 404. */
  get isMissing(): boolean {
    return this.problem?.status === 404;
  }

  reload(): void {
    this.#reloads += 1;
  }

  #start(key: string, query: Query, options: LoaderOptions<Body, Query>) {
    const {
      read = (path: Query, signal: AbortSignal) => request(apiUrl(String(path)), { signal }, fetch),
      minReloadMs = MIN_RELOAD_MS,
      pauseMs = 0,
      isTemporary = isServerProblem,
    } = options;
    const backoff = new Backoff();
    let retry: ReturnType<typeof setTimeout> | undefined;
    const load = async (signal: AbortSignal) => {
      clearTimeout(retry);
      try {
        const response = (await read(query, signal)) as Body;
        signal.throwIfAborted();
        this.#newest = { key, response };
        this.problem = undefined;
        backoff.reset();
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof RequestError)) throw error;
        this.problem = error;
        if (this.isMissing) this.#newest = undefined;
        if (isTemporary(error)) retry = setTimeout(want, backoff.nextMs());
      }
    };
    const waitMs = typeof pauseMs === 'number' ? pauseMs : pauseMs(query);
    const { want, stop } = refresher(load, minReloadMs, waitMs);
    return {
      want,
      stop: () => {
        clearTimeout(retry);
        stop();
      },
    };
  }
}

export interface Refresher {
  /** Requests a call of `read`, because the data has changed. */
  readonly want: () => void;
  /** Stops permanently, and cancels a running request. */
  readonly stop: () => void;
}

/**
 * Throttles `read`. The first call comes `firstWaitMs` after the first `want`, and later calls are
 * at least `intervalMs` apart and never overlap. Several calls of `want` share one request and do
 * not postpone it. `read` must not throw.
 */
export function refresher(
  read: (signal: AbortSignal) => Promise<void>,
  intervalMs: number,
  firstWaitMs = 0,
): Refresher {
  const control = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let waitMs = firstWaitMs;
  let isReading = false;
  let isWanted = false;

  function want() {
    isWanted = true;
    if (isReading || control.signal.aborted) return;
    timer ??= setTimeout(() => void run(), waitMs);
  }

  async function run() {
    timer = undefined;
    waitMs = intervalMs;
    isReading = true;
    isWanted = false;
    await read(control.signal);
    isReading = false;
    // TypeScript does not see that `want` may have been called meanwhile.
    if (isWanted as boolean) want();
  }

  return {
    want,
    stop: () => {
      clearTimeout(timer);
      control.abort();
    },
  };
}
