/** The fields of the form for a limit, and the table that they make. Pure. */

import type { Table } from '../settings/values';

export const FIELDS = [
  'raise',
  'raise_below',
  'hold',
  'clear',
  'clear_above',
  'clear_hold',
] as const;

export type Draft = Readonly<Record<(typeof FIELDS)[number], string>>;

/** A value of a file as text. A time may be a bare number of seconds there. */
export function textOf(values: Table, key: string): string {
  const value = values[key];
  if (typeof value === 'number') return key.endsWith('hold') ? `${value}s` : String(value);
  return typeof value === 'string' ? value : '';
}

/** `undefined` unless the text is a plain number, or a percentage. */
export function numberOf(text: string): number | undefined {
  const [, digits] = /^\s*(-?\d+(?:\.\d+)?)\s*%?\s*$/.exec(text) ?? [];
  return digits === undefined ? undefined : Number(digits);
}

/** What is `typed`, or else in force. A value that clears is kept only with the limit that it belongs to. */
export function draftOf(inForce: Table, typed: Partial<Draft>): Draft {
  const field = (key: keyof Draft) => typed[key] ?? textOf(inForce, key);
  const clearing = (key: keyof Draft, raise: keyof Draft) =>
    typed[key] ?? (field(raise).trim() === textOf(inForce, raise) ? textOf(inForce, key) : '');
  return {
    raise: field('raise'),
    raise_below: field('raise_below'),
    hold: field('hold'),
    clear: clearing('clear', 'raise'),
    clear_above: clearing('clear_above', 'raise_below'),
    clear_hold: field('clear_hold'),
  };
}

/** `draft` with the `inherited` holds in place of empty ones. */
export function withHolds(draft: Draft, inherited: Table): Draft {
  const hold = (key: keyof Draft) => draft[key].trim() || textOf(inherited, key);
  return { ...draft, hold: hold('hold'), clear_hold: hold('clear_hold') };
}

/**
 * The page's table for `draft`. It keeps other keys of the `earlier` one, and leaves out `inherited`
 * holds. A group always gets its `hold`, as its hosts may inherit different ones from other groups.
 */
export function valuesOf(
  draft: Draft,
  inherited: Table,
  earlier: Table = {},
  isGroup = false,
): Table {
  const kept = Object.entries(earlier).filter(([key]) => key !== 'enabled' && !(key in draft));
  const written = FIELDS.flatMap((key) => {
    const text = draft[key].trim();
    const mayInherit = key === 'clear_hold' || (key === 'hold' && !isGroup);
    if (text === '' || (mayInherit && text === textOf(inherited, key))) return [];
    return [[key, text.includes('%') ? text : (numberOf(text) ?? text)] as const];
  });
  const values = Object.fromEntries([...kept, ...written]);
  return inherited.enabled === false ? { ...values, enabled: true } : values;
}

/** The levels with HIGH from `high`. MEDIUM stays, unless it would leave no room. */
export function levelsWithHigh(levels: Table, high: number): Table {
  const medium = numberOf(textOf(levels, 'medium')) ?? high;
  return { medium: medium < high ? medium : Math.max(high - 10, high / 2), high };
}
