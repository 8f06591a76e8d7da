import { expect, it } from 'vitest';
import { storeOf } from '../live/fixtures';
import { catalogueOf } from './catalogue';
import { parseFilter } from './filter';
import { completed, metricsWanted, onlyLabel, suggest, unknownLabel } from './suggest';

const catalogue = catalogueOf(
  storeOf(
    { host: 'a', info: { labels: { role: 'database', city: 'New York', level: 'gold' } } },
    { host: 'bb', info: { labels: { role: 'database', team: 'OPS' } } },
    { host: 'c', info: { labels: { role: 'Web', team: 'ops' } } },
  ),
);
const terms = (text: string) => suggest(text, catalogue).map(({ term }) => term);

it('the most common label comes first in the catalogue', () => {
  expect([...catalogue.labels.keys()]).toEqual(['role', 'team', 'city', 'level']);
  expect(catalogue.longestName).toBe('bb');
});

it.each([
  ['ro', ['role:']],
  ['web-1 RO', ['role:']],
  ['role:', ['role:database', 'role:Web']],
  ['label:role=w', ['role:Web']],
  ['role:database', []],
  ['db', ['role:database']],
  ['base', ['role:database']],
  ['city:"new y', ['city:"New York"']],
  ['gol', ['label:level=gold']],
  ['state:o', ['state:offline', 'state:off', 'state:ok']],
  ['web -state:offl', ['-state:offline']],
  ['!state:offl', ['!state:offline']],
  ['hi', ['level:high']],
  ['al', ['has:alerts']],
  ['cp', ['cpu>']],
  ['cpu>8', []],
  ['db-1', []],
])('%j is completed to %j', (text, expected) => {
  expect(terms(text)).toEqual(expected);
});

it.each([
  ['cont', '', ['container:']],
  ['container:db:m', 'container:db:', ['container:db:memory>']],
  ['temperature:c', 'temperature:', ['temperature:"Core 0">']],
  ['item:d', ':state', ['item:container:db']],
  ['co', undefined, []],
])('%j asks for metrics with %j and is completed to %j', (text, wanted, expected) => {
  const names = ['container:db:memory', 'container:db:state', 'temperature:Core 0'];
  const metrics = names.map((name) => ({ name, unit: '', hosts: 1, has_history: true }));
  expect(metricsWanted(text)).toBe(wanted);
  expect(suggest(text, catalogue, metrics).map(({ term }) => term)).toEqual(expected);
});

it('an empty term gets at most eight fields, the labels first', () => {
  expect(terms('web ')).toHaveLength(8);
  expect(terms('').slice(0, 2)).toEqual(['role:', 'team:']);
});

it('a suggested label has its number of hosts', () => {
  expect(suggest('data', catalogue)).toMatchObject([{ term: 'role:database', hosts: 2 }]);
});

it('a suggestion replaces the last term only', () => {
  expect(completed('web ro', 'role:')).toBe('web role:');
  expect(completed('web ', 'role:db')).toBe('web role:db ');
  expect(completed('a city:"new ', 'city:"New York"')).toBe('a city:"New York" ');
});

it('a label that no host has is reported with those that exist', () => {
  const unknown = (text: string) => unknownLabel(parseFilter(text), catalogue);
  expect(unknown('role:db')).toEqual({ name: 'role', value: 'db', known: ['database', 'Web'] });
  expect(unknown('rol:db')?.known).toContain('role');
  expect(['role:web', 'role:', 'role:d*', 'role:db,web'].filter(unknown)).toEqual([]);
});

it('a filter is one label only without other terms or values', () => {
  const only = (text: string) => onlyLabel(parseFilter(text), catalogue);
  expect(only('role:web')).toBe('role=Web');
  expect(only('label:city="new york"')).toBe('city=New York');
  const others = [
    'role:web a',
    'role:web,database',
    'role:w*',
    'role:',
    'role:web cpu>',
    'team:ops',
  ];
  expect(others.filter(only)).toEqual([]);
});
