/** Loads data for a view over HTTP: cancels outdated requests, reloads on changes, and retries. */

import { untrack } from 'svelte';
import { Backoff } from './backoff';
import { apiAddress, request, RequestError } from './request';

/** In a large fleet something changes all the time. */
const MIN_RELOAD_MS = 1_000;

export interface LoaderOptions<Body, Query> {
  /** Throws `RequestError`. Without it, the question is a path of the API. */
  readonly read?: (query: Query, signal: AbortSignal) => Promise<Body>;
  /** Reloads when this returns another value. While it returns `undefined`, nothing is requested. */
  readonly version?: () => unknown;
  /** The shortest time between two requests for the same question. */
  readonly minReloadMs?: number;
  /** How long a question must stay the same before it is sent, as while somebody types. */
  readonly pauseMs?: number | ((query: Query) => number);
  /** Whether trying again can help; by default after failures of the network or the server. */
  readonly isTemporary?: (problem: RequestError) => boolean;
}

/** 401 is not among them: a new sign-in fixes it. */
const FINAL_STATUSES = [400, 403, 404];

const isServerProblem = ({ status = 0 }: RequestError): boolean => !FINAL_STATUSES.includes(status);

export class Loader<Body, Query = string> {
  /** Why the last request for the current question failed. */
  problem: RequestError | undefined = $state.raw();
  #newest: { readonly key: string; readonly response: Body } | undefined = $state.raw();
  #reloads = $state(0);
  readonly #query: () => Query | undefined;
  /** Questions are compared by value. */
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
        if (this.#reloads >= 0 && version !== undefined) want();
      });
      return stop;
    });
  }

  /** The answer to the current question. It stays while a reload fails. */
  get response(): Body | undefined {
    return this.#newest?.key === this.#key ? this.#newest?.response : undefined;
  }

  /** The newest answer, also to an earlier question, so that nothing flickers. */
  get latest(): Body | undefined {
    return this.#newest?.response;
  }

  /** Whether the current question has neither an answer nor a problem yet. */
  get isLoading(): boolean {
    return this.#key !== undefined && this.#newest?.key !== this.#key && !this.problem;
  }

  /** Whether the server does not know what was asked for. */
  get isMissing(): boolean {
    return this.problem?.status === 404;
  }

  reload(): void {
    this.#reloads += 1;
  }

  #start(key: string, query: Query, options: LoaderOptions<Body, Query>) {
    const {
      read = (path: Query, signal: AbortSignal) =>
        request(apiAddress(String(path)), { signal }, fetch),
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
  /** Something changed: a newer answer is needed. */
  readonly want: () => void;
  /** Stops for good, and cancels a request that runs. */
  readonly stop: () => void;
}

/**
 * Calls `read` `firstWaitMs` after an answer is first wanted, and then at most every `intervalMs`.
 * Changes in between share one request, which they do not delay; only one runs at a time. `read` must
 * not fail.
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
