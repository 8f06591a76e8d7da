/** Puts a limit and a level in force, as one step that can be undone. */

import { fleet } from '../fleet.svelte';
import { PARTS } from '../settings/part.svelte';
import { announce } from '../settings/saved';
import type { Table } from '../settings/values';
import { limitsChanged } from './changed.svelte';
import { editsFor } from './edits';
import type { Tables, Topic } from './entries';
import type { Target } from './in-force';
import type { Member } from './scope';

/** Reactive. */
export const tablesOf = (topic: Topic): Tables => PARTS[topic].state ?? { own: {}, page: {} };

/** The hosts of the fleet with their labels. Reactive. */
export const members = (): Member[] =>
  fleet.membership > 0
    ? [...fleet.store.all()].flatMap((index) => fleet.store.info(index) ?? [])
    : [];

/** Sets the page's values of each topic, or removes them with `null`. Throws `RequestError`. */
export async function save(
  target: Target,
  values: Readonly<Partial<Record<Topic, Table | null>>>,
): Promise<void> {
  const made: [Topic, number][] = [];
  const undo = async () => {
    for (const [topic, id] of made.toReversed()) {
      await PARTS[topic].undo(id);
      made.pop();
      limitsChanged.atMs = performance.now();
    }
  };
  for (const topic of ['rules', 'levels'] as const) {
    const own = values[topic];
    if (own === undefined) continue;
    const { id } = await PARTS[topic].change(editsFor(topic, tablesOf(topic), target, own));
    made.push([topic, id]);
    limitsChanged.atMs = performance.now();
    announce(undo);
  }
}
