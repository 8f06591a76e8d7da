/**
 * Defines the fields of the threshold form, and converts their texts to a settings table. The
 * functions have no side effects.
 */

import type { SettingsTable } from '../settings/values';

export interface RuleField {
  readonly key: string;
  readonly label: string;
  readonly isTime?: boolean;
  /** Whether the field is shown under "More options". */
  readonly isRare?: boolean;
  /** The key of another field. Changing that field resets this one. */
  readonly resetBy?: string;
}

/** The keys of a rule that the form edits. No other file of the dashboard or the API lists them. */
export const FIELDS: readonly RuleField[] = [
  { key: 'raise', label: 'Alert at' },
  { key: 'raise_below', label: 'Alert below' },
  { key: 'hold', label: 'For at least', isTime: true },
  { key: 'clear', label: 'Resolve below', isRare: true, resetBy: 'raise' },
  { key: 'clear_above', label: 'Resolve at', isRare: true, resetBy: 'raise_below' },
  { key: 'clear_hold', label: 'Resolve after', isRare: true, isTime: true },
];

/** The texts of fields, by key. */
export type TypedValues = Readonly<Record<string, string>>;

export function textOf(values: SettingsTable, key: string): string {
  const value = values[key];
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '';
}

/**
 * Parses a plain number or a percentage; otherwise `undefined`. `1,5` has a decimal comma, but
 * `1,500` is ambiguous and not parsed.
 */
export function numberOf(text: string): number | undefined {
  const [, digits] = /^\s*(-?\d+(?:\.\d+|,\d\d?)?)\s*%?\s*$/.exec(text) ?? [];
  return digits === undefined ? undefined : Number(digits.replace(',', '.'));
}

export const isOn = (values: SettingsTable): boolean =>
  ('raise' in values || 'raise_below' in values) && values.enabled !== false;

/** The text of each field: what was `typed`, or else the `effective` value. */
export function draftOf(effective: SettingsTable, typed: TypedValues): TypedValues {
  const text = ({ key, resetBy = '' }: RuleField) =>
    typed[key] ??
    (resetBy in typed && textOf(typed, resetBy).trim() !== textOf(effective, resetBy)
      ? ''
      : textOf(effective, key));
  return Object.fromEntries(FIELDS.map((field) => [field.key, text(field)]));
}

/** Converts the typed texts to settings values. An empty text becomes `null`. */
export function valuesOf(typed: TypedValues): SettingsTable {
  const valueOf = (key: string, text: string) =>
    text.includes('%') || FIELDS.some((field) => field.key === key && field.isTime)
      ? text
      : (numberOf(text) ?? text);
  return Object.fromEntries(
    Object.entries(typed).map(([key, text]) => [
      key,
      text.trim() === '' ? null : valueOf(key, text.trim()),
    ]),
  );
}

/** The levels with HIGH starting at `high`. MEDIUM is lowered if it would not be below HIGH. */
export function levelsWithHigh(levels: SettingsTable, high: number): SettingsTable {
  const medium = numberOf(textOf(levels, 'medium')) ?? high;
  return medium < high ? { high } : { medium: Math.max(high - 10, high / 2), high };
}
