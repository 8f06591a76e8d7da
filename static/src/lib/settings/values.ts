/** Reads values and secrets from settings tables. */

export type Path = readonly string[];
export type SettingsTable = Readonly<Record<string, unknown>>;

/** The placeholder for a stored secret. Sending it back to the server keeps the secret. */
export interface StoredSecret {
  readonly hidden: true;
  /** The part of the value that is safe to show, such as the host in a URL. */
  readonly hint?: string;
  /** Set if a part of the value in `hint` is masked, for example by `…`. */
  readonly is_masked?: true;
}

export const isTable = (value: unknown): value is SettingsTable =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Whether a secret is missing, as after restoring downloaded settings. Forms then ask for it. */
export const isMissing = (value: unknown): boolean => isTable(value) && value.is_missing === true;

export const isHidden = (value: unknown): value is StoredSecret =>
  isTable(value) && value.hidden === true && !isMissing(value);

export const isMasked = (value: unknown): boolean => isHidden(value) && value.is_masked === true;

/** The value at `path`; `undefined` if there is none. */
export const valueAt = (tree: unknown, path: Path): unknown =>
  path.reduce((at, key) => (isTable(at) && Object.hasOwn(at, key) ? at[key] : undefined), tree);

/** The table at `path`; empty if there is none. */
export function tableAt(tree: unknown, path: Path): SettingsTable {
  const value = valueAt(tree, path);
  return isTable(value) ? value : {};
}

/** Whether `field` is at `path` or below it. `*` in `path` stands for any key. */
export const isWithin = (field: Path, path: Path): boolean =>
  field.length >= path.length && path.every((key, at) => key === '*' || key === field[at]);

/** Whether `value` is a table with keys, as opposed to a secret's placeholder. */
export const hasKeys = (value: unknown): value is SettingsTable =>
  isTable(value) && value.hidden !== true;

export const keysOf = (...tables: unknown[]): string[] => [
  ...new Set(tables.flatMap((table) => Object.keys(tableAt(table, [])))),
];

/** Compares two values. A missing value equals `null`. */
export const isSame = (one: unknown, other: unknown): boolean =>
  JSON.stringify(one ?? null) === JSON.stringify(other ?? null);

/**
 * Applies the changes from `opened` to `edited` on top of `newest`, key by key. Where both have
 * changed a key, `edited` wins.
 */
export function rebased(opened: unknown, edited: unknown, newest: unknown): unknown {
  if (isSame(opened, newest)) return edited;
  // A form shows a secret without masked parts as text, and sends that text back.
  const isShownSecret = isHidden(opened) && opened.hint !== undefined && opened.hint === edited;
  if (isSame(opened, edited) || isShownSecret) return newest;
  if (!hasKeys(edited) || !hasKeys(newest)) return edited;
  const at = (key: string) =>
    rebased(valueAt(opened, [key]), valueAt(edited, [key]), valueAt(newest, [key]));
  const entries = keysOf(edited, newest).map((key) => [key, at(key)] as const);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** 128 random bits, for a secret or an id. */
export const randomHex = (): string =>
  Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) =>
    byte.toString(16).padStart(2, '0'),
  ).join('');
