/** Reads and saves thresholds and levels through the API. One Undo reverts a whole save. */

import type { ThresholdDetail, ThresholdTarget } from '../generated';
import { thresholdsChanged } from '../host-page/rules-loader.svelte';
import { Loader } from '../loader.svelte';
import { RequestError } from '../request';
import { validationError } from '../settings/form.svelte';
import { PARTS } from '../settings/part.svelte';
import { announce } from '../settings/saved';
import type { SettingsTable } from '../settings/values';

export type ThresholdPart = 'rules' | 'levels';

/**
 * Rethrows a validation error with only the last key of its path, because the form's fields are
 * registered under that key alone.
 */
function atKey(error: unknown): never {
  if (!(error instanceof RequestError) || error.status !== 400) throw error;
  throw validationError(error.field.slice(-1), error.serverMessage ?? error.message);
}

/**
 * Saves an alert threshold (`rules`) and the levels (`levels`) for `target`. Only the given keys
 * change. `null` removes the entry that was set in the dashboard. Throws `RequestError`.
 */
export async function save(
  target: ThresholdTarget,
  values: Readonly<Partial<Record<ThresholdPart, SettingsTable | null>>>,
): Promise<void> {
  const made: [ThresholdPart, number][] = [];
  const undo = async () => {
    for (const [topic, id] of made.toReversed()) {
      await PARTS[topic].undo(id);
      made.pop();
      thresholdsChanged.atMs = performance.now();
    }
  };
  for (const topic of ['rules', 'levels'] as const) {
    const partValues = values[topic];
    if (partValues === undefined) continue;
    const change = await PARTS[topic].changeThreshold(target, partValues).catch(atKey);
    if (change === undefined) continue;
    made.push([topic, change.id]);
    thresholdsChanged.atMs = performance.now();
    announce(undo, change.warnings);
  }
}

const PAUSE_MS = 250;

/** Loads `path` with `query`: the first time at once, and then after each pause in typing. */
export function whileTyping<Body>(
  path: string,
  query: () => Readonly<Record<string, string | object>> | false,
  version: () => unknown = () => 0,
): Loader<Body> {
  const pair = ([name, value]: [string, string | object]) =>
    `${name}=${encodeURIComponent(typeof value === 'string' ? value : JSON.stringify(value))}`;
  let queryCount = 0;
  return new Loader(
    () => {
      const asked = query();
      return asked ? `${path}?${Object.entries(asked).map(pair).join('&')}` : undefined;
    },
    {
      version,
      pauseMs: () => (queryCount++ === 0 ? 0 : PAUSE_MS),
      isTemporary: ({ status }) => status === undefined,
    },
  );
}

/**
 * Loads the threshold of `target`; `false` loads nothing. It is reloaded with the settings, so that
 * after a conflict the form shows the other user's values.
 */
export const detailOf = (topic: ThresholdPart, target: () => ThresholdTarget | false) =>
  whileTyping<ThresholdDetail>(
    `settings/${topic}/threshold`,
    target,
    () => PARTS[topic].state?.revision ?? 0,
  );
