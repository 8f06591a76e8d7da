/**
 * Converts between a check's `json` setting, which holds conditions on a JSON response, and the
 * rows of the check form. Each row has one path and one operator.
 */

import { isTable, type SettingsTable } from '../settings/values';

export interface JsonCondition {
  path: string;
  /** An operator of the checks file, `absent`, or a length operator such as `length.above`. */
  operator: string;
  value: string;
}

export const needsValue = (operator: string): boolean => !['exists', 'absent'].includes(operator);

export const isFilled = ({ path, value }: JsonCondition): boolean => (path + value).trim() !== '';

/** Formats a value for its field. It is quoted if its spaces, commas or quotes would be misread. */
const shown = (value: unknown): string =>
  typeof value === 'string' && /^$|^\s|\s$|[",]/.test(value)
    ? JSON.stringify(value)
    : String(value);

function typed(text: string): string {
  try {
    return text.trim().startsWith('"') ? (JSON.parse(text) as string) : text.trim();
  } catch {
    return text.trim();
  }
}

function entryOf(path: string, operator: string, value: unknown): SettingsTable {
  const [outer = '', inner] = operator.split('.');
  if (!needsValue(operator)) return { path, exists: operator === 'exists' };
  return { path, [outer]: inner === undefined ? value : { [inner]: value } };
}

type ConditionTuple = [path: string, operator: string, value: unknown];

function tuplesOfOperator(path: string, operator: string, value: unknown): ConditionTuple[] {
  if (operator === 'exists')
    return [[path, /^(false|off|no|0)$/i.test(String(value)) ? 'absent' : 'exists', '']];
  if (operator === 'length')
    return Object.entries(isTable(value) ? value : { equals: value }).flatMap(([inner, one]) =>
      tuplesOfOperator(path, `length.${inner}`, one),
    );
  const values: unknown[] = operator.endsWith('not') ? [value].flat() : [value];
  return values.map((one) => [path, operator, one]);
}

function partsOf(json: unknown, path = ''): ConditionTuple[] {
  if (Array.isArray(json))
    return json
      .filter(isTable)
      .flatMap(({ path: entryPath, ...operators }) =>
        Object.entries(operators).flatMap(([name, value]) =>
          tuplesOfOperator(String(entryPath), name, value),
        ),
      );
  if (!isTable(json)) return path === '' ? [] : [[path, 'equals', json]];
  return Object.entries(json).flatMap(([key, one]) => partsOf(one, path ? `${path}.${key}` : key));
}

function rowOf([path, operator, value]: ConditionTuple): JsonCondition {
  const isVerbatim = operator === 'matches' || !needsValue(operator);
  return {
    path,
    operator,
    value: isVerbatim ? String(value) : [value].flat().map(shown).join(', '),
  };
}

export const conditionsOf = (json: unknown): JsonCondition[] => partsOf(json).map(rowOf);

function valueOf({ operator, value }: JsonCondition): unknown {
  if (operator === 'matches') return value;
  if (!operator.endsWith('one_of')) return typed(value);
  const items = value.match(/\s*"(?:[^"\\]|\\.)*"\s*(?=,|$)|[^,]+/g) ?? [];
  return items.filter((item) => item.trim() !== '').map(typed);
}

/**
 * Converts the rows to the `json` key. Entered values become strings, which the checker also
 * matches against numbers and booleans. Unchanged rows keep the type that they have in `stored`.
 */
export function jsonOf(conditions: readonly JsonCondition[], stored: unknown): unknown {
  const [rows, parts] = [conditions.filter(isFilled), partsOf(stored)];
  const isSame = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);
  if (isSame(rows, parts.map(rowOf))) return stored;
  const entries = rows.map((row) => {
    const kept = parts.find((part) => isSame(rowOf(part), row));
    return entryOf(row.path.trim(), row.operator, kept ? kept[2] : valueOf(row));
  });
  return entries.length > 0 ? entries : undefined;
}
