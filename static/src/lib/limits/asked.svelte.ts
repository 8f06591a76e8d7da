/** Asks the server about a threshold while it is typed. */

import { untrack } from 'svelte';
import type { ThresholdDetail } from '../generated/ThresholdDetail';
import type { ThresholdTarget } from '../generated/ThresholdTarget';
import { apiAddress, request, type RequestError } from '../request';
import type { Topic } from './save';

/** A typist must pause first. */
const PAUSE_MS = 250;

export function withQuery(path: string, query: Readonly<Record<string, string | object>>): string {
  const pairs = Object.entries(query).map(
    ([name, value]) =>
      `${name}=${encodeURIComponent(typeof value === 'string' ? value : JSON.stringify(value))}`,
  );
  return `${path}?${pairs.join('&')}`;
}

export class Asked<T> {
  answer: T | undefined = $state.raw();
  /** Why there is none. */
  error: RequestError | undefined = $state.raw();
  /** Whether both are about an earlier question. */
  isOutdated = $state(true);

  /** Creates an effect that asks again when `path` or `version` changes. */
  constructor(path: () => string | undefined, version?: () => unknown) {
    const asked = $derived(path());
    $effect(() => {
      version?.();
      this.isOutdated = true;
      if (asked === undefined) return;
      const [address, control] = [apiAddress(asked), new AbortController()];
      const take = (answer: unknown, error?: unknown) => {
        if (control.signal.aborted) return;
        this.answer = answer as T | undefined;
        this.error = error as RequestError | undefined;
        this.isOutdated = false;
      };
      const isTyped = !version && untrack(() => this.answer ?? this.error) !== undefined;
      const timer = setTimeout(
        () => {
          request(address, { signal: control.signal }, fetch).then(take, (error: unknown) => {
            take(undefined, error);
          });
        },
        isTyped ? PAUSE_MS : 0,
      );
      return () => {
        clearTimeout(timer);
        control.abort();
      };
    });
  }
}

/** Follows the threshold of `target`, while there is one. */
export const detailOf = (topic: Topic, target: () => ThresholdTarget | false) =>
  new Asked<ThresholdDetail>(() => {
    const asked = target();
    return asked ? withQuery(`settings/${topic}/threshold`, asked) : undefined;
  });
