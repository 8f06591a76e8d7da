/**
 * Converts between a job's settings table and the draft in its form, and builds its ping URL. The
 * functions have no side effects.
 */

import type { SettingsTable } from '../settings/values';

export const SCHEDULES = ['every', 'cron'] as const;

const TEXTS = ['display_name', 'group', 'every', 'cron', 'zone', 'grace', 'timeout'] as const;

export interface JobDraft extends Record<(typeof TEXTS)[number], string> {
  schedule: (typeof SCHEDULES)[number];
  post_only: boolean;
}

/** The draft for a `stored` job, or for a new one. Both kinds of schedule default to daily. */
export function draftOf(stored: SettingsTable, localZone: string): JobDraft {
  const text = (key: string, otherwise = '') => {
    const value = stored[key];
    return typeof value === 'string' || typeof value === 'number' ? String(value) : otherwise;
  };
  const hasCron = stored.cron !== undefined;
  return {
    display_name: text('display_name'),
    group: text('group'),
    schedule: hasCron ? 'cron' : 'every',
    every: text('every', '24h'),
    cron: text('cron', '0 3 * * *'),
    // A stored cron expression without a time zone uses the zone of the rules file. Leave the field
    // empty then, so that editing the job does not change its zone.
    zone: text('zone', hasCron ? '' : localZone),
    grace: text('grace'),
    timeout: text('timeout'),
    post_only: stored.post_only === true,
  };
}

/**
 * Converts a draft to a settings table. Keys without a field, such as the token, keep their values.
 */
export function tableOf(draft: JobDraft, stored: SettingsTable): SettingsTable {
  const unused = draft.schedule === 'cron' ? ['every'] : ['cron', 'zone'];
  const table: Record<string, unknown> = { ...stored, post_only: draft.post_only || undefined };
  for (const key of TEXTS) table[key] = (!unused.includes(key) && draft[key].trim()) || undefined;
  return Object.fromEntries(Object.entries(table).filter(([, value]) => value !== undefined));
}

/**
 * A random UUID, which is the token format that clients of healthchecks expect. It is built by
 * hand, because `crypto.randomUUID` is available only over HTTPS.
 */
export function newToken(): string {
  const digit = (values: number) => (crypto.getRandomValues(new Uint8Array(1))[0] ?? 0) % values;
  return 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.replace(/[xy]/g, (placeholder) =>
    (placeholder === 'x' ? digit(16) : 8 + digit(4)).toString(16),
  );
}

/** The ping URL, relative to the dashboard so that it keeps the base path. */
export const pingUrl = (token: string, baseUri: string): URL => new URL(`ping/${token}`, baseUri);

/** The text to append to a crontab line. It reports the exit status of the command before it. */
export const cronSuffix = (url: URL, isPostOnly: boolean): string =>
  `; curl -fsS -m 10 --retry 5 --retry-connrefused -o /dev/null ${isPostOnly ? '-X POST ' : ''}${url.href}/$?`;
