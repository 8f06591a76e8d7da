/** Converts between a check's settings table and the draft that its form edits. */

import { OFF_WORDS } from '../generated/constants';
import {
  isHidden,
  isMasked,
  isMissing,
  type SettingsTable,
  type StoredSecret,
} from '../settings/values';
import { conditionsOf, jsonOf, type JsonCondition } from './conditions';
import { FIELDS, fits, protocolOf, PROTOCOLS, type CheckKind, type FormField } from './fields';

/** The scheme may follow the start of a command or an assignment, which the checker removes. */
const SCHEME = /^(?:[^/?]*[\s='"])?(?:jdbc:)?([a-z][a-z0-9]*)(?:\+\w+)?:\/\//i;
const MAX_NAME_LENGTH = 64;

export interface CheckDraft {
  /** The address to check. If the stored address is partly secret, an empty text keeps it. */
  address: string;
  kind: CheckKind;
  /** The field values by key. A switch has the text `true` or `false`. */
  texts: Record<string, string>;
  secrets: Record<string, string | StoredSecret | undefined>;
  conditions: JsonCondition[];
  hasSecretPath: boolean;
}

/** An error that the form must catch itself, because the input would never reach the checker. */
export type DraftError =
  { readonly key: 'url' } | { readonly key: 'headers'; readonly line: number };

/** The kind that the scheme of `address` names. */
export function kindOf(address: string): CheckKind | undefined {
  const scheme = SCHEME.exec(address)?.[1]?.toLowerCase() ?? '';
  return PROTOCOLS.find(({ schemes }) => schemes.includes(scheme))?.kind;
}

export const withoutScheme = (address: string): string => address.replace(SCHEME, '');

/** The address with its scheme. */
export function urlOf({ address, kind }: Pick<CheckDraft, 'address' | 'kind'>): string {
  const typed = address.trim();
  return typed === '' || SCHEME.test(typed)
    ? typed
    : `${protocolOf(kind)?.scheme ?? kind}://${typed}`;
}

/** The non-secret part of a stored check's address. */
export const targetOf = (check: SettingsTable): string =>
  isHidden(check.url) ? (check.url.hint ?? '') : '';

export const isName = (name: string): boolean => /^(?!\.+$)[\w.-]{1,64}$/.test(name);

/** `Büro NAS` becomes `buro-nas`; empty for a text without Latin letters or digits. */
const slugOf = (text: string): string =>
  text
    .toLowerCase()
    .replaceAll('ß', 'ss')
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .replace(/[^\w.]+/g, '-')
    .replace(/^[-.]+|[-.]+$/g, '')
    .slice(0, MAX_NAME_LENGTH - 5);

/**
 * Derives a name that is not `taken`: from `title`, or else from the host in `url`. For a DNS check
 * it uses the name that is looked up.
 */
export function nameFor(url: string, taken: readonly string[], title = ''): string {
  const [server = '', path = ''] = withoutScheme(url).split(/[/?#\\]/);
  // Keep credentials out of the name. If the password contains a slash, `server` holds a part of
  // the credentials instead of the host, and must not be used.
  const host = withoutScheme(url).includes('@', server.length) ? '' : server.replace(/.*@/, '');
  const target = kindOf(url) === 'dns' && path !== '' ? path : host;
  const base = slugOf(title) || slugOf(target) || 'check';
  const lower = new Set(taken.map((name) => name.toLowerCase()));
  for (let count = 1; ; count += 1) {
    const name = count === 1 ? base : `${base}-${count}`;
    if (!lower.has(name)) return name;
  }
}

function shown({ input, default: byDefault }: FormField, value: unknown): string {
  const values: unknown[] = value === undefined ? [] : [value].flat();
  const text = values.map(String).join(input === 'lines' ? '\n' : ', ');
  if (input === 'switch')
    return String(!OFF_WORDS.some((word) => word === (text || byDefault).trim().toLowerCase()));
  return input === 'choice' ? text.toLowerCase() : text;
}

/**
 * The initial value of a secret's field. The server sends a hint in place of each secret. If no
 * part of the hint is masked, it is the whole value, and can be edited as text.
 */
function shownSecret(value: unknown): string | StoredSecret | undefined {
  if (!isHidden(value)) return undefined;
  return isMasked(value) ? value : (value.hint ?? value);
}

/** The draft for a `stored` check, or an empty draft. */
export function draftOf(stored: SettingsTable = {}): CheckDraft {
  const target = targetOf(stored);
  const draft: CheckDraft = {
    address: isMasked(stored.url) ? '' : target,
    hasSecretPath: stored.secret_path !== false && (isMasked(stored.url) || isMissing(stored.url)),
    kind: kindOf(target) ?? 'http',
    texts: {},
    secrets: {},
    conditions: conditionsOf(stored.json),
  };
  for (const field of FIELDS) {
    const { key } = field;
    if (field.is_secret) draft.secrets[key] = shownSecret(stored[key]);
    else if (field.input !== 'conditions') draft.texts[key] = shown(field, stored[key]);
  }
  return draft;
}

/** The draft for a copy of `stored`, and the fields whose secrets it lacks. */
export function draftOfCopy(stored: SettingsTable, title: string) {
  const draft = draftOf(stored);
  const lacking = FIELDS.filter(({ key }) => isHidden(draft.secrets[key]));
  for (const { key } of lacking) draft.secrets[key] = undefined;
  // A typed date of expiry belongs to the original's domain.
  Object.assign(draft.texts, { display_name: title, expires: '' });
  return { draft, lacking };
}

const parts = (text: string, separator: string): string[] =>
  text
    .split(separator)
    .map((part) => part.trim())
    .filter((part) => part !== '');

/** A header's name and value; `undefined` for a line without a colon. */
function header(line: string): [string, string] | undefined {
  const [, name, value = ''] = /^([^:]+):(.*)$/s.exec(line) ?? [];
  return name === undefined ? undefined : [name.trim(), value.trim()];
}

const ESCAPES: Readonly<Record<string, string>> = { r: '\r', n: '\n', '\\': '\\' };

/** Converts the text in a field to its settings value. */
function valueOf({ input }: FormField, text: string): unknown {
  switch (input) {
    case 'list':
      return parts(text, ',');
    case 'lines':
      return parts(text, '\n');
    case 'switch':
      return text === 'true';
    case 'headers':
      return Object.fromEntries(
        parts(text, '\n')
          .map(header)
          .filter((one) => one !== undefined),
      );
    case 'escaped':
      return text.replace(/\\([rn\\])/g, (all, letter: string) => ESCAPES[letter] ?? all);
    default:
      return ['keyword', 'password', 'body'].includes(input) ? text : text.trim();
  }
}

export function validate(draft: CheckDraft, stored: SettingsTable = {}): DraftError | undefined {
  const keepsUrl = isHidden(stored.url) && draft.kind === draftOf(stored).kind;
  if (urlOf(draft) === '' && !keepsUrl) return { key: 'url' };
  const { headers } = draft.secrets;
  if (typeof headers !== 'string' || !fits('headers', draft.kind)) return undefined;
  const names = parts(headers, '\n').map((line) => header(line)?.[0].toLowerCase());
  const at = names.findIndex((name, index) => name === undefined || names.indexOf(name) < index);
  return at < 0 ? undefined : { key: 'headers', line: at + 1 };
}

/** Converts a valid draft to a settings table. Unchanged keys keep their values from `stored`. */
export function tableOf(draft: CheckDraft, stored: SettingsTable = {}): SettingsTable {
  const before = draftOf(stored);
  const { kind } = draft;
  const table = Object.fromEntries(Object.entries(stored).filter(([key]) => fits(key, kind)));
  let hasNewAddress = urlOf(draft) !== before.address;
  for (const field of FIELDS.filter(({ kinds }) => kinds.includes(kind))) {
    const { key } = field;
    const [typed, old] = [draft, before].map(
      (it) => (field.is_secret ? it.secrets : it.texts)[key],
    );
    if (field.input === 'conditions') table[key] = jsonOf(draft.conditions, stored[key]);
    else if (typeof typed !== 'string') table[key] = typed;
    else if (field.is_secret) table[key] = valueOf(field, typed);
    else if (typed !== old) table[key] = typed.trim() === '' ? undefined : valueOf(field, typed);
    hasNewAddress ||= field.is_address && JSON.stringify(typed) !== JSON.stringify(old);
  }
  const url = urlOf(draft);
  const isSecrecyChanged = draft.hasSecretPath !== before.hasSecretPath;
  // `stored.url` is a placeholder that tells the server to keep the URL. The server does not accept
  // it once the address or `secret_path` has changed, so the URL is sent in full then.
  table.url = url === '' || (!hasNewAddress && !isSecrecyChanged) ? stored.url : url;
  const hasNewPath = hasNewAddress && /\/./.test(withoutScheme(url));
  if (kind === 'http' && (isSecrecyChanged || hasNewPath)) table.secret_path = draft.hasSecretPath;
  return Object.fromEntries(Object.entries(table).filter(([, value]) => value !== undefined));
}
