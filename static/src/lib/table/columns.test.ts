import { expect, it } from 'vitest';
import { DEFAULT_COLUMNS, fitting, formatColumns, isSortKey, parseColumns } from './columns';

it('columns are read in their own order, with the name first', () => {
  expect(parseColumns('load,cpu,nonsense')).toEqual(['name', 'cpu', 'load']);
  expect(parseColumns(undefined)).toEqual(DEFAULT_COLUMNS);
  expect(parseColumns('nonsense')).toEqual(DEFAULT_COLUMNS);
});

it('the address leaves out the default columns', () => {
  expect(formatColumns(DEFAULT_COLUMNS)).toBeUndefined();
  expect(formatColumns(['load', 'cpu'])).toBe('name,cpu,load');
  expect(parseColumns(formatColumns(['name', 'swap']))).toEqual(['name', 'swap']);
});

it('columns that do not fit are left out, but never the name', () => {
  expect(fitting(['name', 'level', 'cpu', 'labels'], 28, 1)).toEqual(['name', 'level', 'cpu']);
  expect(fitting(['name', 'cpu'], 1, 1)).toEqual(['name']);
  expect(fitting(DEFAULT_COLUMNS, 200, 1)).toEqual(DEFAULT_COLUMNS);
});

it('the table can be sorted by all columns but the chart', () => {
  expect(['cpu', 'chart', 'labels', 'x', undefined].map(isSortKey)).toEqual([
    true,
    false,
    true,
    false,
    false,
  ]);
});

it('any metric can be a column, also one with a comma in its name', () => {
  const columns = [
    'name',
    'cpu',
    'metric:node:x{a="1%",b="2"}:value',
    'metric:uptime',
    'age',
  ] as const;
  expect(parseColumns(formatColumns(columns))).toEqual(columns);
  expect(isSortKey('metric:uptime')).toBe(true);
  expect(fitting(['name', 'cpu', 'metric:uptime'], 17, 1)).toEqual(['name', 'metric:uptime']);
});

it('an older list with the status gets the usage too, unless the user removes it', () => {
  expect(parseColumns('name,level,cpu')).toEqual(['name', 'level', 'usage', 'cpu']);
  expect(parseColumns(formatColumns(['name', 'level']))).toEqual(['name', 'level']);
});
