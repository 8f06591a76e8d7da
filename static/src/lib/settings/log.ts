/** The logs of all parts, of people and of machines, as one list. */

import type { Change } from '../generated/Change';
import type { SettingsChanges } from '../generated/SettingsChanges';
import { RequestError } from '../request';
import { CHANGES } from '../words/changes';
import { failure } from '../words/settings';
import { send } from './api';
import { isHidden, isTable } from './values';

export interface Entry {
  /** The route that undoes it, which also tells it from all others. */
  readonly route: string;
  readonly at_ms: number;
  readonly by: string;
  readonly lines: readonly string[];
  readonly canUndo: boolean;
}

/** An entry that the server has put into words. */
interface Worded {
  readonly id: number;
  readonly at_ms: number;
  readonly by: string;
  readonly summary: string;
  readonly can_undo: boolean;
}

const PARTS = ['rules', 'levels', 'checks', 'hosts', 'status'] as const;
const OTHERS = ['people', 'machines'] as const;

function shown(value: unknown): string {
  if (isHidden(value)) return value.hint ?? CHANGES.secret;
  if (Array.isArray(value)) return `[${value.map(shown).join(', ')}]`;
  if (!isTable(value)) return JSON.stringify(value);
  const pairs = Object.entries(value).map(([key, one]) => `${key} = ${shown(one)}`);
  return `{ ${pairs.join(', ')} }`;
}

const isSame = (one: unknown, other: unknown) => JSON.stringify(one) === JSON.stringify(other);

/** What differs between two values at `path`, with a line for each key or item. */
export function differences(path: string, before: unknown, after: unknown): string[] {
  if (isTable(before) && isTable(after) && !isHidden(before) && !isHidden(after)) {
    const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])];
    return keys.flatMap((key) => differences(`${path} › ${key}`, before[key], after[key]));
  }
  if (Array.isArray(before) && Array.isArray(after) && [before, after].flat().some(isTable)) {
    const only = (list: unknown[], other: unknown[]) =>
      list.filter((item) => !other.some((one) => isSame(one, item))).map(shown);
    return [
      ...only(before, after).map((item) => CHANGES.removed(path, item)),
      ...only(after, before).map((item) => CHANGES.added(path, item)),
    ];
  }
  if (isSame(before ?? null, after ?? null)) return [];
  if ((before ?? null) === null) return [CHANGES.added(path, shown(after))];
  if ((after ?? null) === null) return [CHANGES.removed(path, shown(before))];
  return [CHANGES.changed(path, shown(before), shown(after))];
}

function entriesOf(
  part: (typeof PARTS)[number],
  changes: readonly Change[],
  isAdmin: boolean,
): Entry[] {
  const undone = new Set(changes.map(({ undoes }) => undoes));
  return changes.map(({ id, at_ms, by, edits }) => {
    const named = (path: readonly string[]) => CHANGES.path(part, path);
    const lines = edits.flatMap(({ path, before, after }) =>
      differences(named(path), before, after),
    );
    return {
      route: `settings/${part}/changes/${id}/undo`,
      at_ms,
      by,
      // Two secrets look alike.
      lines: lines.length > 0 ? lines : edits.map(({ path }) => CHANGES.savedAgain(named(path))),
      // Operators see the entries of the status page, and change only its notes.
      canUndo:
        !undone.has(id) &&
        (isAdmin || part !== 'status' || edits.every(({ path }) => path[0] === 'note')),
    };
  });
}

/** Newest first, and why some logs are missing. */
export async function readLog(isAdmin: boolean): Promise<{ entries: Entry[]; problems: string[] }> {
  const logs = await Promise.allSettled([
    ...PARTS.map(async (part) =>
      entriesOf(
        part,
        (await send<SettingsChanges>('GET', `settings/${part}/changes`)).changes,
        isAdmin,
      ),
    ),
    ...(isAdmin ? OTHERS : []).map(async (name) => {
      const { changes } = await send<{ changes: Worded[] }>('GET', `${name}/changes`);
      return changes.map(({ id, at_ms, by, summary, can_undo }) => ({
        route: `${name}/changes/${id}/undo`,
        at_ms,
        by,
        lines: [summary],
        canUndo: can_undo,
      }));
    }),
  ]);
  const problems = logs.flatMap((log) => {
    if (log.status === 'fulfilled') return [];
    if (!(log.reason instanceof RequestError)) throw log.reason;
    return [failure(log.reason)];
  });
  const entries = logs.flatMap((log) => (log.status === 'fulfilled' ? log.value : []));
  return { entries: entries.sort((a, b) => b.at_ms - a.at_ms), problems: [...new Set(problems)] };
}
