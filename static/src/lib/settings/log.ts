/** Merges the change logs of all settings parts, of users and of hosts into one list. */

import type { Change, SettingsChanges } from '../generated';
import { CHANGES } from '../messages/changes';
import { withoutStop } from '../messages/common';
import { describeEdits } from '../messages/edits';
import { failure } from '../messages/settings';
import { RequestError, send } from '../request';

export interface LogEntry {
  /** The API route that undoes the change. It also serves as the entry's unique key. */
  readonly route: string;
  /** Identifies the operation. All changes from one rename or removal share it. */
  readonly operation: string;
  readonly at_ms: number;
  readonly by: string;
  readonly lines: readonly string[];
  /** The changes that were only consequences of a rename. */
  readonly sideEffects: readonly string[];
  readonly canUndo: boolean;
}

/** A change that the server has already described in text. */
interface DescribedChange {
  readonly id: number;
  readonly at_ms: number;
  readonly by: string;
  readonly summary: string;
  readonly can_undo: boolean;
}

const PARTS = ['rules', 'levels', 'checks', 'hosts', 'status'] as const;
const OTHERS = ['people', 'machines'] as const;

function entriesOf(
  part: (typeof PARTS)[number],
  changes: readonly Change[],
  isAdmin: boolean,
): LogEntry[] {
  const undone = new Set(changes.map(({ undoes }) => undoes));
  return changes.map(({ id, at_ms, by, edits, part_of }) => ({
    route: `settings/${part}/changes/${id}/undo`,
    operation: part_of?.id ?? `${part}/${id}/${at_ms}`,
    at_ms,
    by,
    lines: part_of?.is_rename ? [] : describeEdits(part, edits),
    sideEffects: part_of?.is_rename ? describeEdits(part, edits) : [],
    // Operators see all changes of the status page, but may undo only those of notes and incidents.
    canUndo:
      !undone.has(id) &&
      !part_of?.is_rename &&
      (isAdmin ||
        part !== 'status' ||
        edits.every(({ path }) =>
          ['note', 'withdrawn'].includes(path[path[0] === 'page' ? 2 : 0] ?? ''),
        )),
  }));
}

/** One entry for each operation, newest first. */
export function merged(entries: readonly LogEntry[]): LogEntry[] {
  const operations = new Map<string, LogEntry>();
  for (const entry of entries.toSorted((a, b) => a.at_ms - b.at_ms)) {
    const first = operations.get(entry.operation);
    const lines = [...(first?.lines ?? []), ...entry.lines];
    const sideEffects = [...(first?.sideEffects ?? []), ...entry.sideEffects];
    // Removing a host, for example, cannot be undone, but the changes of settings that came with it
    // can. Add a line which says that Undo restores only those settings.
    if (first?.route.startsWith('machines/') && !first.canUndo && entry.canUndo)
      lines.splice(1, 0, CHANGES.onlySettings);
    operations.set(entry.operation, { ...(first?.canUndo ? first : entry), lines, sideEffects });
  }
  return [...operations.values()].reverse();
}

/**
 * Loads all logs. Returns their entries, newest first, and the errors of those that failed to load.
 */
export async function readLog(
  isAdmin: boolean,
): Promise<{ entries: LogEntry[]; problems: string[] }> {
  const logs = await Promise.allSettled([
    ...PARTS.map(async (part) =>
      entriesOf(
        part,
        (await send<SettingsChanges>('GET', `settings/${part}/changes`)).changes,
        isAdmin,
      ),
    ),
    ...(isAdmin ? OTHERS : []).map(async (name) => {
      const { changes } = await send<{ changes: DescribedChange[] }>('GET', `${name}/changes`);
      return changes.map(({ id, at_ms, by, summary, can_undo }) => ({
        route: `${name}/changes/${id}/undo`,
        operation: `${name}/${id}/${at_ms}`,
        at_ms,
        by,
        lines: [`${withoutStop(summary)}.`],
        sideEffects: [],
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
  return { entries: merged(entries), problems: [...new Set(problems)] };
}
