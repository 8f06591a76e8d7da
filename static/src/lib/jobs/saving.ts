/** Adds and edits jobs in the dashboard's settings. */

import { JOB, jobOf } from '../alerts/kinds';
import { nameFor } from '../checks/draft';
import { hubChecks, type HubCheck } from '../checks/saving';
import type { Edit } from '../generated';
import { JOB_FORM } from '../messages/jobs';
import { validationError } from '../settings/form.svelte';
import { PARTS, type Part } from '../settings/part.svelte';
import type { Path } from '../settings/values';
import { newToken, tableOf, type JobDraft } from './draft';

/** The token of a job's new ping URL. It must be shown now, because the server never returns it. */
export interface NewUrl {
  /** The name of the job's check. */
  readonly name: string;
  readonly token: string;
  /** When the token was saved. Only a ping from this time on can have used the new URL. */
  readonly sinceMs: number;
}

/** The jobs in the hub's settings, each under the name of its check (`job:NAME`). */
export const hubJobs = (): HubCheck[] =>
  hubChecks(PARTS.rules, 'job').map((job) => ({ ...job, name: JOB + job.name }));

/** The settings part and the path that hold the check or job `name`. */
export function homeOf(name: string) {
  const job = jobOf(name);
  const path: Path = job === undefined ? ['check', name] : ['job', job];
  return { part: job === undefined ? PARTS.checks : PARTS.rules, path };
}

function store(name: string, draft: JobDraft, stored: HubCheck['table']) {
  const value = { ...tableOf(draft, stored) };
  if (value.display_name === jobOf(name)) delete value.display_name;
  return PARTS.rules.change([{ path: [...homeOf(name).path], value }]);
}

/**
 * Saves a new job with a new token, and with the other keys of `base`. Like `editJob` and
 * `replaceUrl`, it throws `RequestError`.
 */
export async function addJob(draft: JobDraft, base: HubCheck['table'] = {}): Promise<NewUrl> {
  const title = draft.display_name.trim();
  if (title === '') throw validationError(['job', '', 'display_name'], JOB_FORM.noName);
  const taken = hubChecks(PARTS.rules, 'job').map(({ name }) => name);
  // `nameFor` derives a name from the title, or else from its first argument, which is normally a
  // check's URL. So a title without Latin letters or digits gives the name `job`.
  const [name, token] = [JOB + nameFor('job', taken, title), newToken()];
  return { name, token, sinceMs: (await store(name, draft, { ...base, token })).at_ms };
}

export const editJob = ({ name, table }: HubCheck, draft: JobDraft) => store(name, draft, table);

export async function replaceUrl(name: string): Promise<NewUrl> {
  const [token, path] = [newToken(), [...homeOf(name).path, 'token']];
  return { name, token, sinceMs: (await PARTS.rules.change([{ path, value: token }])).at_ms };
}

/**
 * Saves the edits of several checks and jobs as one change. Their paths begin at the check.
 * `ofRules` are further edits of the rules. Throws `RequestError`.
 */
export function changeEach(
  checks: readonly HubCheck[],
  editsOf: (check: HubCheck) => Edit[],
  ofRules: readonly Edit[] = [],
) {
  const editsIn = (wanted: Part) =>
    checks.flatMap((check) => {
      const { part, path } = homeOf(check.name);
      const edits = part === wanted ? editsOf(check) : [];
      return edits.map((edit) => ({ ...edit, path: [...path, ...edit.path] }));
    });
  return PARTS.checks.changeWith(editsIn(PARTS.checks), PARTS.rules, [
    ...editsIn(PARTS.rules),
    ...ofRules,
  ]);
}

export const setPaused = (checks: readonly HubCheck[], isPaused: boolean) =>
  changeEach(checks, () => [{ path: ['enabled'], value: isPaused ? false : null }]);

export const removeEach = (checks: readonly HubCheck[]) =>
  changeEach(checks, () => [{ path: [], value: null }]);

/** Whether the dashboard may change a check or a job. */
export const isEditable = (check: HubCheck | undefined): check is HubCheck =>
  check?.source === 'page' && !homeOf(check.name).part.isLocked;
