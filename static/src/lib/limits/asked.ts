/** Asks the server about a threshold while it is typed. */

import type { ThresholdDetail, ThresholdTarget } from '../generated';
import { Loader } from '../loader.svelte';
import type { Topic } from './save';

const PAUSE_MS = 250;

/** Loads `path` with `query`: the first time at once, and then after each pause in typing. */
export function whileTyping<Answer>(
  path: string,
  query: () => Readonly<Record<string, string | object>> | false,
): Loader<Answer> {
  const pair = ([name, value]: [string, string | object]) =>
    `${name}=${encodeURIComponent(typeof value === 'string' ? value : JSON.stringify(value))}`;
  let questions = 0;
  return new Loader(
    () => {
      const asked = query();
      return asked ? `${path}?${Object.entries(asked).map(pair).join('&')}` : undefined;
    },
    {
      pauseMs: () => (questions++ === 0 ? 0 : PAUSE_MS),
      isTemporary: ({ status }) => status === undefined,
    },
  );
}

/** Follows the threshold of `target`, while there is one. */
export const detailOf = (topic: Topic, target: () => ThresholdTarget | false) =>
  whileTyping<ThresholdDetail>(`settings/${topic}/threshold`, target);
