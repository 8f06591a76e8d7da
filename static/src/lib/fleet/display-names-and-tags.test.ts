import { expect, it } from 'vitest';
import { readHosts } from '../compare/hosts';
import { catalogueOf } from '../filter/catalogue';
import { parseFilter, withLabel } from '../filter/filter';
import { matcher, namedHost } from '../filter/match';
import { onlyLabel, suggest } from '../filter/suggest';
import { storeOf } from '../live/fixtures';
import { labelText } from '../table/cells';
import { NameRanks } from './names';

const store = storeOf(
  { host: 'nas', info: { display_name: 'Büro NAS', labels: { prod: '', role: 'files' } } },
  { host: 'buy-1', info: { labels: { prod: '' } } },
  { host: 'a-1', info: { display_name: 'سرور' } },
);

const found = (text: string) =>
  [...store.all()].filter(matcher(parseFilter(text), store, 0)).map((one) => store.info(one)?.host);

it.each([
  ['BÜRO', ['nas']],
  ['"büro nas"', ['nas']],
  ['سرور', ['a-1']],
  ['a-1', ['a-1']],
  ['pro', ['nas', 'buy-1']],
  ['-label:prod', ['a-1']],
])('the search %s finds %s', (text, hosts) => {
  expect(parseFilter(text).problems).toEqual([]);
  expect(found(text)).toEqual(hosts);
});

it('a display name typed in full names its host', () => {
  expect(namedHost(parseFilter('"Büro NAS"'), store)).toBe(0);
  expect(readHosts('büro nas, buy-1', store)).toEqual({ names: ['nas', 'buy-1'] });
});

it('hosts are sorted by display name, ignoring accents', () => {
  expect([...new NameRanks().of(store).slice(0, 3)]).toEqual([0, 1, 2]);
});

it('a tag is written, suggested and compared without a value', () => {
  const catalogue = catalogueOf(store);
  expect(labelText(store.info(0))).toBe('prod role=files');
  expect(withLabel('web', 'prod', '')).toBe('web label:prod');
  expect(suggest('pr', catalogue)).toMatchObject([{ term: 'label:prod', hosts: 2 }]);
  expect(onlyLabel(parseFilter('label:prod'), catalogue)).toBe('prod');
  expect(readHosts('prod', store)).toEqual({ label: 'prod', names: [] });
});
