/** Builds the notices about the hub's own disk and databases. */

import type { AlertEntry, StorageProblem } from '../generated';
import type { Notice } from './status';

const HEADINGS: Readonly<Record<StorageProblem['kind'], string>> = {
  disk_low: 'The hub’s disk is nearly full',
  disk_full: 'The hub’s disk is full',
  damaged: 'A database of the hub is damaged',
};

/**
 * A notice for each of the server's `problems`, and for each alert about the observer's database.
 */
export function storageNotices(
  problems: readonly StorageProblem[],
  observerAlerts: readonly AlertEntry[],
): Notice[] {
  const serverProblems = problems.map(({ kind, text }) => ({
    kind,
    heading: HEADINGS[kind],
    text,
  }));
  const observerProblems = observerAlerts
    .filter(({ resource }) => resource === 'hub-database')
    .map(({ item, note = '' }) => ({
      kind: 'damaged',
      heading: item?.problem ? `A database of the hub ${item.problem}` : HEADINGS.damaged,
      text: note,
    }));
  return [...serverProblems, ...observerProblems].map(({ kind, heading, text }) => ({
    health: kind === 'disk_low' ? 'waiting' : 'bad',
    summary: `${heading}.`,
    next: text,
    action: 'nothing',
  }));
}
