/** Stores the form of a check in the dashboard's settings. */

import type { Checks } from '../generated';
import { DRAFT_ERRORS } from '../messages/check-form';
import { send } from '../request';
import { validationError } from '../settings/form.svelte';
import type { Part } from '../settings/part.svelte';
import { tableAt, type SettingsTable } from '../settings/values';
import { isName, nameFor, tableOf, urlOf, validate, type CheckDraft } from './draft';

/** A check or a job of the hub, and the file that has it. */
export interface HubCheck {
  readonly name: string;
  readonly title: string;
  readonly table: SettingsTable;
  readonly source: 'page' | 'file';
  readonly isPaused: boolean;
}

/** Sorted by title. Of two with the same title the dashboard's comes first. */
export function hubChecks({ state }: Part, key: 'check' | 'job' = 'check'): HubCheck[] {
  const of = (file: unknown, source: HubCheck['source']) =>
    Object.keys(tableAt(file, [key])).map((name) => {
      const table = tableAt(file, [key, name]);
      const title = typeof table.display_name === 'string' ? table.display_name : name;
      return { name, title, table, source, isPaused: table.enabled === false };
    });
  const all = [...of(state?.page, 'page'), ...of(state?.own, 'file')];
  return all.sort((a, b) => a.title.localeCompare(b.title));
}

/** A typed name that is valid stays as it is, so that it can join the check of other locations. */
async function newName(part: Part, draft: CheckDraft): Promise<string> {
  const typed = draft.texts.display_name?.trim() ?? '';
  const hubNames = hubChecks(part).map(({ name }) => name);
  if (isName(typed) && !hubNames.some((name) => name.toLowerCase() === typed.toLowerCase()))
    return typed;
  const { checks } = await send<Checks>('GET', 'checks');
  return nameFor(urlOf(draft), [...hubNames, ...checks.map(({ name }) => name)], typed);
}

/** Returns the name of the check. Throws `RequestError`. */
export async function save(part: Part, draft: CheckDraft, edited?: HubCheck): Promise<string> {
  const error = validate(draft, edited?.table);
  if (error !== undefined) {
    const message = error.key === 'url' ? DRAFT_ERRORS.noAddress : DRAFT_ERRORS.header(error.line);
    throw validationError(['check', '', error.key], message);
  }
  const name = edited?.name ?? (await newName(part, draft));
  const value = { ...tableOf(draft, edited?.table) };
  if (value.display_name === name) delete value.display_name;
  await part.change([{ path: ['check', name], value }]);
  return name;
}
