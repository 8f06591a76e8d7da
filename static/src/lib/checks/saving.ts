/** Stores the form of a check in the page's settings. */

import { refusal } from '../settings/form.svelte';
import type { Part } from '../settings/part.svelte';
import { tableAt, type Table } from '../settings/values';
import { MISTAKES } from '../words/check-form';
import { isName, mistakeIn, nameFor, tableOf, urlOf, type Draft } from './draft';

/** A check of the hub, and the file that has it. */
export interface HubCheck {
  readonly name: string;
  readonly table: Table;
  readonly source: 'page' | 'file';
  readonly isPaused: boolean;
}

/** Sorted by name. Of two with the same name the page's comes first. */
export function hubChecks({ state }: Part): HubCheck[] {
  const of = (file: unknown, source: HubCheck['source']) =>
    Object.keys(tableAt(file, ['check'])).map((name) => {
      const table = tableAt(file, ['check', name]);
      return { name, table, source, isPaused: table.enabled === false };
    });
  const all = [...of(state?.page, 'page'), ...of(state?.own, 'file')];
  return all.sort((a, b) => a.name.localeCompare(b.name));
}

/** The name of a new check unless one is typed. A check of another place by that name would be joined. */
export const suggestedName = (part: Part, draft: Draft, others: readonly string[]): string =>
  nameFor(urlOf(draft), [...hubChecks(part).map(({ name }) => name), ...others]);

/** Throws `RequestError`. */
export async function save(part: Part, name: string, draft: Draft, stored?: Table): Promise<void> {
  const mistake = mistakeIn(draft, stored);
  if (mistake !== undefined) {
    const sentence = mistake.key === 'url' ? MISTAKES.noAddress : MISTAKES.header(mistake.line);
    throw refusal(['check', name, mistake.key], sentence);
  }
  if (stored === undefined) {
    if (!isName(name)) throw refusal(['name'], MISTAKES.name);
    const isTaken = hubChecks(part).some((one) => one.name.toLowerCase() === name.toLowerCase());
    if (isTaken) throw refusal(['name'], MISTAKES.taken(name));
  }
  await part.change([{ path: ['check', name], value: tableOf(draft, stored) }]);
}
