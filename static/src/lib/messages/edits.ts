/** Describes changes of settings in sentences, for the change log. */

import { partsOf } from '../alerts/kinds';
import { labelText } from '../fleet/label';
import type { Changed, SettingsPart } from '../generated';
import { isHidden, isTable, tableAt, valueAt, type Path } from '../settings/values';

const isSame = (one: unknown, other: unknown) =>
  JSON.stringify(one ?? null) === JSON.stringify(other ?? null);
const hasKeys = (value: unknown) => isTable(value) && !isHidden(value);
const spaced = (keys: Path) => keys.join(' ').replace(/^(rules )?(metrics )?/, '');

/** The keys that are described by an ordinary noun, instead of being quoted. */
const KEY_NAMES = new Map([
  ['cron', 'cron expression'],
  ['display_name', 'display name'],
  ['grace', 'grace time'],
  ['group', 'group'],
  ['labels', 'labels'],
  ['logo', 'logo'],
  ['note', 'note'],
  ['title', 'title'],
  ['url', 'URL'],
  ['zone', 'time zone'],
]);

const partName = (part: SettingsPart) => (part === 'rules' ? 'alert rules' : part);

const labelsOf = (table: unknown) =>
  Object.entries(tableAt(table, [])).map(([name, value]) => labelText(name, String(value)));

/** Formats a settings value. `key` is the key that it is stored under. */
function shown(value: unknown, key?: string): string {
  if (key === 'logo') return 'an image';
  if (key === 'labels' && isTable(value)) return labelsOf(value).join(', ') || 'none';
  if (KEY_NAMES.has(key ?? '') && typeof value === 'string') return `“${value}”`;
  if (isHidden(value)) return value.hint ?? 'a secret';
  if (Array.isArray(value)) return value.map((one) => shown(one)).join(' and ');
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  if (!isTable(value)) return String(value);
  return Object.entries(value)
    .map(([inner, one]) => spaced([KEY_NAMES.get(inner) ?? inner, shown(one, inner)]))
    .join(', ');
}

/**
 * Names an entry of the list `key`. If an old and a new entry get the same name, they are described
 * as one changed entry, instead of a removal and an addition.
 */
function entryName(part: SettingsPart, key: string, entry: unknown): string {
  const at = (name: string) => shown(valueAt(entry, [name]) ?? '');
  if (key === 'route') return `the route to ${at('to')}`;
  if (key === 'show') return `the status page entry “${at('name')}”`;
  if (key === 'note') return 'a status page note';
  if (key === 'withdrawn') return 'the withdrawal of a status page incident';
  const labels = labelsOf(valueAt(entry, ['labels']));
  return `the ${partName(part)} of ${[at('hosts'), ...labels].filter(Boolean).join(', ')}`;
}

function describeListChange(
  part: SettingsPart,
  key: string,
  before: unknown[],
  after: unknown[],
): string[] {
  const only = (list: unknown[], other: unknown[]) =>
    list.filter((entry) => !other.some((one) => isSame(one, entry)));
  const name = (entry: unknown) => entryName(part, key, entry);
  const gone = only(before, after);
  const lines = only(after, before).flatMap((entry) => {
    const at = gone.findIndex((one) => name(one) === name(entry));
    return describeChange(name(entry), [], at < 0 ? null : gone.splice(at, 1)[0], entry);
  });
  return [...gone.flatMap((entry) => describeChange(name(entry), [], entry, null)), ...lines];
}

const keysOf = (...tables: unknown[]) => [
  ...new Set(tables.flatMap((table) => Object.keys(tableAt(table, [])))),
];

/** Describes one changed value. `keys` is its path within `subject`. */
function describeChange(subject: string, keys: Path, before: unknown, after: unknown): string[] {
  if (isSame(before, after)) return [];
  const key = keys.at(-1);
  if (hasKeys(before) && hasKeys(after) && key !== 'labels') {
    return keysOf(before, after).flatMap((one) =>
      describeChange(subject, [...keys, one], valueAt(before, [one]), valueAt(after, [one])),
    );
  }
  if (keys.at(-2) === 'labels' && (before ?? after) === '') {
    if (isSame(before, null)) return [`Added the tag ${key ?? ''} to ${subject}.`];
    if (isSame(after, null)) return [`Removed the tag ${key ?? ''} from ${subject}.`];
  }
  const named = KEY_NAMES.get(keys.join());
  const what = named
    ? `the ${named} of ${subject}`
    : key
      ? `“${spaced(keys)}” in ${subject}`
      : subject;
  const [from, to] = [shown(before, key), shown(after, key)];
  if (isSame(after, null)) return [`Removed ${what} (${from}).`];
  if (isSame(before, null))
    return [hasKeys(after) && !named ? `Added ${what} (${to}).` : `Set ${what} to ${to}.`];
  return [from === to ? `Replaced ${what}.` : `Changed ${what} from ${from} to ${to}.`];
}

/**
 * Splits `path` into the name of its subject, such as a host or a check, and the remaining keys.
 */
function subjectAt(part: SettingsPart, path: Path): [subject: string, keys: Path] {
  const [first, name = '', ...keys] = path;
  if (first === 'default') return [`the ${partName(part)} of all hosts`, path.slice(1)];
  if (first === 'reaction') return [`the notification channel ${name}`, keys];
  if (first === 'job') return [`the job ${name}`, keys];
  if (first === 'host') {
    const isOfHost = part === 'hosts' || keys[0] === 'display_name';
    return [isOfHost ? `the host ${name}` : `the ${partName(part)} of ${name}`, keys];
  }
  if (first === 'check')
    return [`${part === 'rules' ? 'the alert rules of ' : ''}the check ${name}`, keys];
  return [part === 'status' ? 'the status page' : `the ${partName(part)}`, path];
}

/** Leaves out a job's token, which is not worth mentioning because every job has one. */
const withoutToken = (job: unknown) =>
  isTable(job) ? Object.fromEntries(Object.entries(job).filter(([key]) => key !== 'token')) : job;

function describeEdit(part: SettingsPart, { path, before, after }: Changed): string[] {
  const [first = '', name, key, subject] = path;
  if (name === undefined && ['group', 'route', 'show', 'note'].includes(first)) {
    return describeListChange(part, first, [before ?? []].flat(), [after ?? []].flat());
  }
  if (name === undefined && first !== 'logo' && hasKeys(before ?? after)) {
    return keysOf(before, after).flatMap((one) =>
      describeEdit(part, {
        path: [first, one],
        before: valueAt(before, [one]),
        after: valueAt(after, [one]),
      }),
    );
  }
  if (key === (part === 'checks' || first === 'job' ? 'enabled' : 'paused')) {
    // Pausing sets `paused = true` for a host, but `enabled = false` for a check or job.
    return [`${after === (key === 'paused') ? 'Paused' : 'Resumed'} the ${first} ${name ?? ''}.`];
  }
  if (first === 'job' && key === 'token')
    return [`Replaced the ping URL of the job ${name ?? ''}.`];
  if (first === 'job')
    return describeChange(...subjectAt(part, path), withoutToken(before), withoutToken(after));
  if (first === 'host' && path.length === 4) {
    const on = `on ${name ?? ''}`;
    if (key === 'dismissed') {
      const item = `${partsOf(subject ?? '')[1]} ${on}`;
      return [
        after === true ? `Dismissed ${item} as removed on purpose.` : `Stopped dismissing ${item}.`,
      ];
    }
    const isOff = (rule: unknown) => isSame(rule, { enabled: false });
    if (key === 'lists' && isOff(after ?? before)) {
      return [
        `${isOff(after) ? 'Stopped' : 'Resumed'} alerting on missing “${subject ?? ''}” data ${on}.`,
      ];
    }
  }
  return describeChange(...subjectAt(part, path), before, after);
}

export function describeEdits(part: SettingsPart, edits: readonly Changed[]): string[] {
  const lines = edits.flatMap((edit) => describeEdit(part, edit));
  // The log hides secrets, so an old and a new secret look equal. If no edit shows a difference,
  // say only what was saved.
  const saved = ({ path }: Changed) =>
    `Saved ${subjectAt(part, path)[0]} again; only a secret or the order may have changed.`;
  return lines.length > 0 ? lines : [...new Set(edits.map(saved))];
}
