/** Lists the checks in the hub's settings, and saves the check form to the dashboard's file. */

import type { Check, Checks, CheckTrial } from '../generated';
import { DRAFT_ERRORS } from '../messages/check-form';
import { send } from '../request';
import { validationError } from '../settings/form.svelte';
import type { Part } from '../settings/part.svelte';
import { isHidden, isMissing, tableAt, type SettingsTable } from '../settings/values';
import { isName, nameFor, tableOf, urlOf, validate, type CheckDraft } from './draft';

/**
 * A check or job in the hub's settings. `source` is `page` if it is defined in the file that the
 * dashboard writes, and `file` if it is in the operator's hand-written file.
 */
export interface HubCheck {
  readonly name: string;
  readonly title: string;
  readonly table: SettingsTable;
  readonly source: 'page' | 'file';
  readonly isPaused: boolean;
}

/**
 * The checks or jobs in both files, sorted by title. For equal titles the dashboard's comes first.
 */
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

/** The check whose keys the form keeps unless they are changed. A copy has no name yet. */
export type BaseCheck = Pick<HubCheck, 'table'> & { readonly name?: string };

/** What a copy takes over from a check or a job: all but its secrets and its pause. */
export const copyOf = ({ table }: HubCheck): BaseCheck => ({
  table: Object.fromEntries(
    Object.entries(table).filter(
      ([key, value]) => key !== 'enabled' && !isHidden(value) && !isMissing(value),
    ),
  ),
});

/** Lists a check that no location has reported yet. */
export const unreported = ({ name, title, table, isPaused }: HubCheck): Check => ({
  name,
  display_name: title,
  ...(typeof table.group === 'string' && { group: table.group }),
  verdict: 'unknown',
  is_paused: isPaused,
  in_maintenance: false,
  places: [],
});

/**
 * Chooses the name of a new check. A typed name is used unchanged if it is valid and the hub has no
 * such check yet. If other hosts already run a check with that name, the hub then becomes one more
 * of its locations.
 */
async function newName(part: Part, draft: CheckDraft): Promise<string> {
  const typed = draft.texts.display_name?.trim() ?? '';
  const hubNames = hubChecks(part).map(({ name }) => name);
  if (isName(typed) && !hubNames.some((name) => name.toLowerCase() === typed.toLowerCase()))
    return typed;
  const { checks } = await send<Checks>('GET', 'checks');
  return nameFor(urlOf(draft), [...hubNames, ...checks.map(({ name }) => name)], typed);
}

/** The name and the table under which the draft is stored. Throws `RequestError`. */
async function entryOf(part: Part, draft: CheckDraft, edited?: BaseCheck) {
  const error = validate(draft, edited?.table);
  if (error !== undefined) {
    const message = error.key === 'url' ? DRAFT_ERRORS.noAddress : DRAFT_ERRORS.header(error.line);
    throw validationError(['check', '', error.key], message);
  }
  const name = edited?.name ?? (await newName(part, draft));
  const value = { ...tableOf(draft, edited?.table) };
  if (value.display_name === name) delete value.display_name;
  return { name, value };
}

/** Runs the draft once on the hub, even if it is paused. Throws `RequestError`. */
export async function test(
  part: Part,
  draft: CheckDraft,
  edited?: BaseCheck,
): Promise<CheckTrial | undefined> {
  const { name, value } = await entryOf(part, draft, edited);
  const edit = { path: ['check', name], value: { ...value, enabled: true } };
  const { check, text } = await part.trial(name, [edit]);
  if (check?.needs) throw validationError([...edit.path, check.needs], text);
  return check;
}

/** Saves the draft, and returns the check's name. Throws `RequestError`. */
export async function save(part: Part, draft: CheckDraft, edited?: BaseCheck): Promise<string> {
  const { name, value } = await entryOf(part, draft, edited);
  await part.change([{ path: ['check', name], value }]);
  return name;
}
