import { expect, it } from 'vitest';
import { catalogueOf } from '../filter/catalogue';
import { storeOf } from '../live/fixtures';
import type { HostColumn } from './columns';
import { layOutTable } from './layout';

const COLUMNS: HostColumn[] = ['name', 'level', 'cpu', 'labels'];

function layOut(host: string, widthRem: number, columns = COLUMNS) {
  const catalogue = catalogueOf(
    storeOf({ host, info: { labels: { prod: '', role: 'db', zone: 'eu' } } }),
  );
  return layOutTable(columns, catalogue, widthRem, (text) => text.length / 2);
}

it('labels get a column each while there is space', () => {
  expect(layOut('a', 60).shown).toEqual(['name', 'level', 'cpu', 'label:role', 'label:zone']);
  expect(layOut('a', 55).shown).toEqual(['name', 'level', 'cpu', 'label:role']);
  expect(layOut('a', 60, ['name', 'cpu']).shown).toEqual(['name', 'cpu']);
});

it('a long name takes the space of other columns, but not of all', () => {
  expect(layOut('a'.repeat(30), 26)).toMatchObject({ shown: ['name', 'level'], hidden: ['cpu'] });
  expect(layOut('a'.repeat(200), 56).hidden).toEqual([]);
});
