import { describe, expect, it } from 'vitest';
import type { SettingsTable } from '../settings/values';
import {
  draftOf,
  isName,
  kindOf,
  nameFor,
  tableOf,
  urlOf,
  validate,
  type CheckDraft,
} from './draft';

const HIDDEN = { hidden: true };
const STORED = {
  url: { hidden: true, hint: 'https://shop.test/…', is_masked: true },
  headers: HIDDEN,
  contains: ['a', 'b'],
  lacks: 'error',
  enabled: false,
};

const typed = (changes: Partial<CheckDraft>): CheckDraft => ({ ...draftOf(), ...changes });

function withText(stored: SettingsTable, key: string, text: string): CheckDraft {
  const draft = draftOf(stored);
  draft.texts[key] = text;
  return draft;
}

it('recognises a pasted connection string, and keeps its password out of the name', () => {
  const urls = ['jdbc:mariadb://h', 'postgresql+asyncpg://h', 'rediss://h'];
  expect(urls.map(kindOf)).toEqual(['mysql', 'postgres', 'redis']);
  expect(nameFor('mysql://u:a@hidden/b@h', [])).toBe('check');
});

describe('the form of a check', () => {
  it('takes the scheme from the kind, unless the address has one', () => {
    expect(urlOf({ address: ' shop.test/x ', kind: 'http' })).toBe('https://shop.test/x');
    for (const address of ["psql 'postgresql://h/d'", 'URL="mysql://h"']) {
      expect(urlOf({ address, kind: 'http' })).toBe(address);
    }
    expect(kindOf('redis-cli --tls -u redis://h')).toBe('redis');
    expect(urlOf({ address: 'a.test?to=http://b', kind: 'http' })).toBe(
      'https://a.test?to=http://b',
    );
    expect(urlOf({ address: 'db:5432', kind: 'tcp' })).toBe('tcp://db:5432');
    expect(urlOf({ address: 'udp://db:53', kind: 'http' })).toBe('udp://db:53');
  });

  it('derives a free name that has no secret', () => {
    expect(nameFor('https://ada:pw@Shop.test/key?a=b', [])).toBe('shop.test');
    expect(nameFor('https://ada:p/w@shop.test', [])).toBe('check');
    expect(nameFor('tcp://[fd00::1]:22', ['FD00-1-22'])).toBe('fd00-1-22-2');
    expect(nameFor('dns://ns.test/shop.test', [])).toBe('shop.test');
  });

  it.each([
    ['My Shop', 'my-shop-2'],
    ['Büro Straße', 'buro-strasse'],
    ['商店', 'shop.test'],
    ['..', 'shop.test'],
  ])('derives a free name from the display name %s', (title, name) => {
    expect(nameFor('https://shop.test', ['My-Shop'], title)).toBe(name);
  });

  it('derives a valid name from any address', () => {
    const signs = ['.', '-', '/', '@', ':', 'ä', ' ', 'a'.repeat(40), 'dns://'];
    let seed = 1;
    const sign = () => signs[(seed = (seed * 48_271) % 2_147_483_647) % signs.length];
    for (let round = 0; round < 500; round += 1) {
      const address = Array.from({ length: round % 7 }, sign).join('');
      expect(isName(nameFor(address, ['check'])), address).toBe(true);
      expect(isName(nameFor('', [], address)), address).toBe(true);
    }
  });

  it('keeps what was not changed, also keys without a field', () => {
    const draft = draftOf(STORED);
    expect([draft.address, validate(draft, STORED)]).toEqual(['', undefined]);
    draft.texts.status = '200, 300-399';
    expect(tableOf(draft, STORED)).toEqual({ ...STORED, status: ['200', '300-399'] });
  });

  it('needs a new address for another kind, and drops the keys that do not fit it', () => {
    const draft: CheckDraft = { ...draftOf(STORED), kind: 'ping' };
    expect(validate(draft, STORED)).toEqual({ key: 'url' });
    const table = tableOf({ ...draft, address: 'a.test' }, STORED);
    expect(table).toEqual({ url: 'ping://a.test', enabled: false });
  });

  it('sends an address that it shows whole again when its secret would be refused', () => {
    const stored = { url: { hidden: true, hint: 'tls://a.test:1' } };
    expect(tableOf(draftOf(stored), stored)).toEqual(stored);
    const table = tableOf(withText(stored, 'verify', 'false'), stored);
    expect(table).toEqual({ url: 'tls://a.test:1', verify: false });
  });

  it('shows a proxy without credentials, and sends the address again when it changes', () => {
    const url = { hidden: true, hint: 'https://a.test' };
    const stored = { url, proxy: { hidden: true, hint: 'http://p:1' } };
    const draft = draftOf(stored);
    expect(tableOf(draft, stored)).toEqual({ url, proxy: 'http://p:1' });
    draft.secrets.proxy = undefined;
    expect(tableOf(draft, stored)).toEqual({ url: 'https://a.test' });
    const secret = { url, proxy: { hidden: true, hint: 'http://…@p:1', is_masked: true } };
    expect(tableOf(draftOf(secret), secret)).toEqual(secret);
  });

  it('keeps a masked secret whatever mark its hint has', () => {
    const url = { hidden: true, hint: 'https://a.test/***', is_masked: true };
    const stored = { url, proxy: { hidden: true, hint: 'http://***@p:1', is_masked: true } };
    const draft = draftOf(stored);
    expect([draft.address, draft.hasSecretPath]).toEqual(['', true]);
    expect(tableOf(draft, stored)).toEqual(stored);
  });

  it('keeps the meaning of JSON conditions when a row is added', () => {
    const added = { path: 'mode', operator: 'one_of', value: 'a, "b, c" ,' };
    const withRow = (json: unknown) => {
      const stored = { ...STORED, json };
      const draft = draftOf(stored);
      expect(tableOf(draft, stored).json).toEqual(json);
      draft.conditions.push(added, { path: '', operator: 'equals', value: '' });
      return tableOf(draft, stored).json;
    };
    const last = { path: 'mode', one_of: ['a', 'b, c'] };
    expect(withRow({ a: { length: 3 } })).toEqual([{ path: 'a.length', equals: 3 }, last]);
    const list = [
      { path: '$', length: 2, not: [1, ' '] },
      { path: 'e', exists: false },
    ];
    expect(withRow(list)).toEqual([
      { path: '$', length: { equals: 2 } },
      { path: '$', not: 1 },
      { path: '$', not: ' ' },
      { path: 'e', exists: false },
      last,
    ]);
  });

  it('reads headers and line ends, and refuses a header that would be lost', () => {
    const draft = typed({ address: 'a.test' });
    Object.assign(draft.secrets, { headers: 'A: b:c\n\n X-Key :1', send: 'PING\\r\\n\\\\n' });
    expect(tableOf(draft).headers).toEqual({ A: 'b:c', 'X-Key': '1' });
    expect(tableOf({ ...draft, kind: 'tcp' })).toEqual({
      url: 'tcp://a.test',
      send: 'PING\r\n\\n',
    });
    for (const headers of ['A: 1\nBearer x', 'A: 1\na: 2']) {
      draft.secrets.headers = headers;
      expect(validate(draft)).toEqual({ key: 'headers', line: 2 });
    }
  });
});

it('a switch is off with every word that the checker takes for that', () => {
  expect(draftOf({ verify: 'Disabled' }).texts.verify).toBe('false');
});
