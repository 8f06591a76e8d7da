/** Values in the tables of settings. */

export type Path = readonly string[];
export type SettingsTable = Readonly<Record<string, unknown>>;

/** Stands for a stored secret. Sent back, it keeps that. */
export interface StoredSecret {
  readonly hidden: true;
  readonly hint?: string;
  /** Set if the hint has a mark, such as `…`, in place of a part of the secret. */
  readonly is_masked?: true;
}

export const isTable = (value: unknown): value is SettingsTable =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** A secret that a restored download lacks is not stored, so forms ask for it. */
export const isMissing = (value: unknown): boolean => isTable(value) && value.is_missing === true;

export const isHidden = (value: unknown): value is StoredSecret =>
  isTable(value) && value.hidden === true && !isMissing(value);

export const isMasked = (value: unknown): boolean => isHidden(value) && value.is_masked === true;

/** `undefined` where there is nothing. */
export const valueAt = (tree: unknown, path: Path): unknown =>
  path.reduce((at, key) => (isTable(at) && Object.hasOwn(at, key) ? at[key] : undefined), tree);

/** Empty where there is no table. */
export function tableAt(tree: unknown, path: Path): SettingsTable {
  const value = valueAt(tree, path);
  return isTable(value) ? value : {};
}

/** Whether `field` is at `path` or below it. `*` in `path` stands for any key. */
export const isWithin = (field: Path, path: Path): boolean =>
  field.length >= path.length && path.every((key, at) => key === '*' || key === field[at]);
