/** Asks the server how often a limit would have raised an alert, while it is typed. */

import { MAX_HISTORY_NAMES } from '../generated/constants';
import type { LimitReplay } from '../generated/LimitReplay';
import { apiAddress, request, type RequestError } from '../request';
import { FIELDS, type Draft } from './draft';
import type { Target } from './in-force';

/** The server reads a week for an answer, so a typist must pause first. */
const PAUSE_MS = 250;

/** `undefined` for a group that the server cannot select: one by names, or by several labels. */
export function replayPath(
  { metric, scope }: Target,
  draft: Draft,
  except: readonly string[],
): string | undefined {
  const query = [['resource', metric]];
  if (scope.kind === 'host') query.push(['host', scope.host]);
  if (scope.kind === 'group') {
    const [label, ...more] = Object.entries(scope.labels);
    if (label === undefined || more.length + scope.hosts.length > 0) return undefined;
    query.push(['label', label.join('=')]);
  }
  if (except.length > 0) query.push(['except', except.slice(0, MAX_HISTORY_NAMES).join(',')]);
  for (const key of FIELDS) if (draft[key].trim() !== '') query.push([key, draft[key].trim()]);
  return `limit-replay?${query.map((pair) => pair.map(encodeURIComponent).join('=')).join('&')}`;
}

export class Replay {
  /** The last answer, or why there is none. */
  result: LimitReplay | RequestError | undefined = $state.raw();
  /** Whether `result` is about an earlier limit. */
  isOutdated = $state(true);

  /** Creates an effect that follows `path`. */
  constructor(path: () => string | undefined) {
    const asked = $derived(path());
    $effect(() => {
      this.isOutdated = true;
      if (asked === undefined) return;
      const [address, control] = [apiAddress(asked), new AbortController()];
      const take = (result: unknown) => {
        if (control.signal.aborted) return;
        this.result = result as LimitReplay | RequestError;
        this.isOutdated = false;
      };
      const timer = setTimeout(() => {
        request(address, { signal: control.signal }, fetch).then(take, take);
      }, PAUSE_MS);
      return () => {
        clearTimeout(timer);
        control.abort();
      };
    });
  }
}
