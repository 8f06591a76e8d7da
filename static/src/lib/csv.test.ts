import { expect, it } from 'vitest';
import { joined } from './csv';

it('responses are joined under one head', () => {
  expect(joined(['host,cpu\r\na,1\r\n', 'host,cpu\r\nb,2\r\n'])).toEqual([
    'host,cpu',
    'a,1',
    'b,2',
  ]);
});

it('rows are chosen and ordered by their first cell, also a protected one', () => {
  const response = 'check,place\r\n"=""007""",x\r\na,x\r\na,y\r\nb,x\r\n';
  expect(joined([response], ['a', 'gone', '007'])).toEqual([
    'check,place',
    'a,x',
    'a,y',
    '"=""007""",x',
  ]);
});

it('rows are chosen by another column, whose cells may have commas, quotes and marks', () => {
  const rows = ['h,"a,""b""",1', 'h,"=""=""""x""",2', 'h,c\\u202e,3', 'h,d,4'];
  const response = ['host,name,size', ...rows, ''].join('\r\n');
  expect(joined([response], ['c\u202e', '="x', 'a,"b"'], 1).slice(1)).toEqual(
    rows.slice(0, 3).reverse(),
  );
});
