/** Loads items of the whole fleet, and again whenever the server says that they changed. */

import { untrack } from 'svelte';
import { fleet } from '../fleet.svelte';
import type { FleetItems } from '../generated';
import { Loader } from '../loader.svelte';
import type { RequestError } from '../request';

/** The server searches all items even for a cancelled request, so typing and scrolling must pause first. */
const PAUSE_MS = 150;

/** The parameters of `GET /api/v1/items`; `undefined` means any. */
export type ItemQuestion = Readonly<
  Partial<
    Record<
      'host' | 'kind' | 'state' | 'name' | 'text' | 'group' | 'sort' | 'order',
      string | undefined
    >
  >
> & { readonly limit: number };

/** `round` makes it reload as well. Creates effects: call it during setup. */
export function loadItems(
  question: () => ItemQuestion | undefined,
  round = () => 0,
): Loader<FleetItems> {
  const path = () => {
    const fields = Object.entries(question() ?? {}).filter(([, value]) => value !== undefined);
    const search = fields.map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
    return search.length > 0 ? `items?${search.join('&')}` : undefined;
  };
  return new Loader(path, {
    version: () => (fleet.itemsVersion ? `${fleet.itemsVersion} ${round()}` : undefined),
    pauseMs: (asked) => (/[?&](name|text|host)=/.test(asked) ? PAUSE_MS : 0),
  });
}

/** Calls `take` with each answer or error, for as long as the calling effect lives. */
export function followItems(
  question: ItemQuestion,
  take: (answer: FleetItems | RequestError) => void,
): void {
  const loader = loadItems(() => question);
  $effect(() => {
    const result = loader.problem ?? loader.answer;
    if (result === undefined) return;
    untrack(() => {
      take(result);
    });
  });
}
