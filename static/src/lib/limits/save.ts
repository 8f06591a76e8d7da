/** Puts a limit and a level in force, as one step that can be undone. */

import type { ThresholdTarget } from '../generated';
import { RequestError } from '../request';
import { refusal } from '../settings/form.svelte';
import { PARTS } from '../settings/part.svelte';
import { announce } from '../settings/saved';
import type { Table } from '../settings/values';
import { limitsChanged } from './changed.svelte';

export type Topic = 'rules' | 'levels';

/** The fields of a form know only their key, not where the file has it. */
function atKey(error: unknown): never {
  if (!(error instanceof RequestError) || error.status !== 400) throw error;
  throw refusal(error.field.slice(-1), error.sentence ?? error.message);
}

/** Changes these keys of each topic, or removes the dashboard’s entry with `null`. Throws `RequestError`. */
export async function save(
  target: ThresholdTarget,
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
    const change = await PARTS[topic].changeThreshold(target, own).catch(atKey);
    if (change === undefined) continue;
    made.push([topic, change.id]);
    limitsChanged.atMs = performance.now();
    announce(undo, change.warnings);
  }
}
