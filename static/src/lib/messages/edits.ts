/** Describes changes of settings in sentences, for the change log. */

import { partsOf } from '../alerts/kinds';
import { FIELDS } from '../checks/fields';
import { labelText } from '../fleet/label';
import { typedDuration } from '../format';
import type { Changed, SettingsPart } from '../generated';
import { hasKeys, isHidden, isSame, keysOf, tableAt, valueAt, type Path } from '../settings/values';
import { metricTitle, unitOf } from './thresholds';

/** Lowers the first letter, except in an acronym. */
const lowered = (text: string) => text.replace(/^.(?=[a-z])/, (first) => first.toLowerCase());

/** The nouns for keys. A key that is missing here is shown with spaces between its words. */
const NOUNS = new Map([
  ...FIELDS.map(({ key, label }) => [key, lowered(label)] as const),
  ...Object.entries({
    after: 'delay',
    certificate_days: 'days of notice for the certificate',
    clear: 'resolve threshold',
    clear_above: 'lower resolve threshold',
    clear_hold: 'resolve delay',
    contains: 'expected text',
    cron: 'cron expression',
    display_name: 'display name',
    failures: 'number of failures before an alert',
    grace: 'grace time',
    high: 'High usage level',
    hold: 'alert delay',
    medium: 'Medium usage level',
    page_url: 'dashboard URL for notifications',
    post_only: 'POST-only mode',
    private: 'private mode',
    raise: 'threshold',
    raise_below: 'lower threshold',
    'silent at_least': 'offline alert delay',
    'silent enabled': 'offline alert',
    'stopped hold': 'offline alert delay after a clean shutdown',
    summary_at: 'summary time',
    time_zone: 'time zone',
    to: 'recipient',
    type: 'type',
    url: 'URL',
    verify: 'certificate verification',
    where: 'filter',
    zone: 'time zone',
  }),
]);
const nounOf = (keys: Path) => NOUNS.get(keys.join(' ')) ?? keys.join(' ').replaceAll('_', ' ');

/** The keys whose values are free text, which is quoted. */
const QUOTED = /^(contains|cron|description|display_name|group|name|note|text|title|where)$/;

const labelsOf = (table: unknown) =>
  Object.entries(tableAt(table, [])).map(([name, value]) => labelText(name, String(value)));

/** Formats a settings value. `key` is the key that it is stored under. */
function shown(value: unknown, key = ''): string {
  if (key === 'labels') return labelsOf(value).join(', ') || 'none';
  if (QUOTED.test(key) && typeof value === 'string') return `“${value}”`;
  if (isHidden(value)) return value.hint ?? 'a secret';
  if (Array.isArray(value)) return value.map((one) => shown(one)).join(' and ');
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  if (!hasKeys(value)) return typedDuration(String(value));
  return Object.entries(value)
    .map(([inner, one]) => `${nounOf([inner])}: ${shown(one, inner)}`)
    .join(', ');
}

/** Describes the change of a single value, which is called `what`. */
function sentence(what: string, before: unknown, after: unknown, text: (of: unknown) => string) {
  const [from, to] = [text(before), text(after)];
  if (typeof after === 'boolean') return `Turned ${to} ${what}.`;
  if (isSame(after, null))
    return typeof before === 'boolean' ? `Reset ${what}.` : `Removed ${what} (${from}).`;
  if (isSame(before, null)) return `Set ${what} to ${to}.`;
  return from === to ? `Replaced ${what}.` : `Changed ${what} from ${from} to ${to}.`;
}

type Describe = (keys: Path, before: unknown, after: unknown) => string[];

/** Calls `describe` for each key of two tables. */
const eachKey = (keys: Path, before: unknown, after: unknown, describe: Describe) =>
  keysOf(before, after).flatMap((key) =>
    describe([...keys, key], valueAt(before, [key]), valueAt(after, [key])),
  );

/** Describes changes of `subject`, such as a check. The keys `implied` go without saying. */
function changesOf(subject: string, ...implied: string[]): Describe {
  return function describe(keys, before, after) {
    if (isSame(before, after)) return [];
    const key = keys.at(-1) ?? '';
    if (hasKeys(before) && hasKeys(after) && key !== 'labels')
      return eachKey(keys, before, after, describe);
    const [verb, preposition] = isSame(after, null) ? ['Removed', 'from'] : ['Added', 'to'];
    if (keys.length === 0) {
      const entries = Object.entries(tableAt(after ?? before, []));
      const details = shown(Object.fromEntries(entries.filter(([one]) => !implied.includes(one))));
      return [`${verb} ${subject}${details && ` (${details})`}.`];
    }
    const isLabel = keys.at(-2) === 'labels';
    if (isLabel && (before ?? '') === '' && (after ?? '') === '')
      return [`${verb} the tag ${key} ${preposition} ${subject}.`];
    if (key === 'logo')
      return [
        `${before && after ? 'Replaced the logo of' : `${verb} the logo ${preposition}`} ${subject}.`,
      ];
    const what = `the ${isLabel ? `label ${key}` : nounOf(keys)}${subject && ` of ${subject}`}`;
    return [sentence(what, before, after, (value) => shown(value, key))];
  };
}

/** The keys of a rules table that stand for metrics. `?` is the key that follows. */
const METRIC_KEYS = new Map([
  ...['cpu', 'memory', 'swap', 'load', 'iowait', 'temperature'].map((key) => [key, key] as const),
  ...['disk', 'inodes', 'network'].map((key) => [key, `${key}:*`] as const),
  ...['disk', 'temperature', 'network', 'figure'].map((key) => [`${key}s`, `${key}:?`] as const),
  ['metrics', '?'],
]);

function describeThreshold(metric: string, hosts: string, ...change: Parameters<Describe>): string {
  const [keys, before, after] = change;
  const title = metricTitle(metric);
  // The names of services and custom metrics keep their case.
  const subject = `${metric.includes(title) ? title : lowered(title)} on ${hosts}`;
  const isOn = typeof after === 'boolean' ? after : before === false;
  if (keys[0] === 'enabled') return `Turned ${shown(isOn)} alerts for ${subject}.`;
  const unit = keys[0]?.endsWith('hold') ? 's' : unitOf(metric);
  const text = (value: unknown) =>
    typeof value === 'number' && unit ? `${value}${unit === '%' ? '' : ' '}${unit}` : shown(value);
  const preposition = /^(high|medium)$/.test(keys.join()) ? 'for' : 'of';
  return sentence(`the ${nounOf(keys)} ${preposition} ${subject}`, before, after, text);
}

/** Describes changes of the alert rules or levels of `hosts`, with a sentence for each value. */
function ruleChangesOf(hosts: string): Describe {
  return function describe(keys, before, after) {
    if (isSame(before, after)) return [];
    if (hasKeys(before) || hasKeys(after)) return eachKey(keys, before, after, describe);
    const [first = '', name = ''] = keys;
    const pattern = METRIC_KEYS.get(first);
    if (pattern !== undefined) {
      const [metric, inner] = [pattern.replace('?', () => name), pattern.endsWith('?') ? 2 : 1];
      return [describeThreshold(metric, hosts, keys.slice(inner), before, after)];
    }
    if (first === 'paused') return [`${after ? 'Paused' : 'Resumed'} alerts for ${hosts}.`];
    if (first === 'expected_offline')
      return [`${after ? 'Marked' : 'Stopped treating'} ${hosts} as often switched off.`];
    if (first === 'dismissed') {
      const item = `${partsOf(name)[1]} on ${hosts}`;
      return [after ? `Dismissed ${item} as removed on purpose.` : `Resumed monitoring ${item}.`];
    }
    if (first === 'lists' && keys[2] === 'enabled') {
      const verb = after === false ? 'Stopped' : 'Resumed';
      return [`${verb} alerting on missing “${name}” data on ${hosts}.`];
    }
    return changesOf(hosts)(keys, before, after);
  };
}

/**
 * Names an entry of the list `key`. If an old and a new entry get the same name, they are described
 * as one changed entry, instead of a removal and an addition.
 */
function entryName(key: string, entry: unknown): string {
  const at = (name: string) => shown(valueAt(entry, [name]) ?? '');
  if (key === 'route') return `the route to ${at('to')}`;
  if (key === 'show') return `the status page entry “${at('name')}”`;
  if (key === 'note') return 'a status page note';
  return [at('hosts'), ...labelsOf(valueAt(entry, ['labels']))].filter(Boolean).join(', ');
}

/** The rules or levels of a group, without the keys that select its hosts. */
const rulesOf = (group: unknown) =>
  valueAt(group, ['rules']) ?? { ...tableAt(group, []), hosts: undefined, labels: undefined };

function describeListChange(key: string, before: unknown[], after: unknown[]): string[] {
  const only = (list: unknown[], other: unknown[]) =>
    list.filter((entry) => !other.some((one) => isSame(one, entry)));
  const describe = (old: unknown, entry: unknown) => {
    const name = entryName(key, entry ?? old);
    if (key === 'group') return ruleChangesOf(name)([], rulesOf(old), rulesOf(entry));
    if (key === 'withdrawn')
      return [`${entry ? 'Withdrew' : 'Restored'} an incident on the status page.`];
    return changesOf(name, 'to', 'name', 'at')([], old, entry);
  };
  const gone = only(before, after);
  const lines = only(after, before).flatMap((entry) => {
    const isOld = (one: unknown) => entryName(key, one) === entryName(key, entry);
    const at = key === 'withdrawn' ? -1 : gone.findIndex(isOld);
    return describe(at < 0 ? null : gone.splice(at, 1)[0], entry);
  });
  return [...gone.flatMap((entry) => describe(entry, null)), ...lines];
}

/** What the tables below a top-level key are. */
const KINDS = new Map([
  ['check', 'check'],
  ['host', 'host'],
  ['job', 'job'],
  ['reaction', 'notification channel'],
]);

function subjectAt(part: SettingsPart, [first = '', name]: Path): string {
  if (name !== undefined && KINDS.has(first)) return `the ${KINDS.get(first)} ${name}`;
  if (first === 'heartbeat') return 'the heartbeat';
  return { status: 'the status page', checks: 'all checks' }[part as string] ?? '';
}

function describeEdit(part: SettingsPart, path: Path, before: unknown, after: unknown): string[] {
  const [first = '', name, ...keys] = path;
  if (part === 'status' && first === 'secret')
    return [`${after ? 'Set a new' : 'Removed the'} secret link of the status page.`];
  if (part === 'status' && first === 'page') {
    if (name === undefined || (keys.length === 0 && before && after))
      return eachKey(path, before, after, (...change) => describeEdit(part, ...change));
    if (keys.length === 0) return [`${after ? 'Added' : 'Removed'} the status page ${name}.`];
    return describeEdit(part, keys, before, after).map((line) => `${name}: ${line}`);
  }
  if (name === undefined && ['group', 'route', 'show', 'note', 'withdrawn'].includes(first))
    return describeListChange(first, [before ?? []].flat(), [after ?? []].flat());
  const hasRules = part === 'rules' || part === 'levels';
  if (first === 'default' && hasRules)
    return ruleChangesOf('all hosts')(path.slice(1), before, after);
  const subject = subjectAt(part, path);
  if (!KINDS.has(first))
    return changesOf(subject)(
      path.slice(Number(/^(default|heartbeat)$/.test(first))),
      before,
      after,
    );
  // Hosts are not added or removed with their settings, so each of their keys gets a sentence.
  if (name === undefined || (first === 'host' && keys.length === 0))
    return eachKey(path, before, after, (...change) => describeEdit(part, ...change));
  if (first === 'host' && hasRules && keys[0] !== 'display_name')
    return ruleChangesOf(name)(keys, before, after);
  if (first === 'check' && hasRules)
    return changesOf(`the alert rules of ${subject}`)(keys, before, after);
  if (keys[0] === 'enabled') return [`${after === false ? 'Paused' : 'Resumed'} ${subject}.`];
  if (first === 'job' && keys[0] === 'token') return [`Replaced the ping URL of ${subject}.`];
  return changesOf(subject, 'secret_path', 'token')(keys, before, after);
}

export function describeEdits(part: SettingsPart, edits: readonly Changed[]): string[] {
  const lines = edits.flatMap(({ path, before, after }) => describeEdit(part, path, before, after));
  // The log hides secrets, so an old and a new secret look equal. If no edit shows a difference,
  // say only what was saved.
  const saved = ({ path }: Changed) =>
    `Saved ${subjectAt(part, path) || 'the settings'} again; only a secret or the order may have changed.`;
  const all = lines.length > 0 ? lines : [...new Set(edits.map(saved))];
  // A quoted sentence already ends with a full stop.
  return all.map((line) => line.replace(/([.!?]”)\.$/, '$1'));
}
