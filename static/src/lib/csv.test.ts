import { expect, it } from 'vitest';
import { joined } from './csv';

it('answers are joined under one head', () => {
  expect(joined(['host,cpu\r\na,1\r\n', 'host,cpu\r\nb,2\r\n'])).toEqual([
    'host,cpu',
    'a,1',
    'b,2',
  ]);
});

it('rows are chosen and ordered by their first cell, also a protected one', () => {
  const answer = 'check,place\r\n"=""007""",x\r\na,x\r\na,y\r\nb,x\r\n';
  expect(joined([answer], ['a', 'gone', '007'])).toEqual([
    'check,place',
    'a,x',
    'a,y',
    '"=""007""",x',
  ]);
});
