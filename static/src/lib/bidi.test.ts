import { expect, it } from 'vitest';
import { parseJson, restoreMarks } from './bidi';
import { parseMessage } from './live/receiver';
import { request } from './request';
import { parseHash } from './route';

const MARK = /\p{Bidi_Control}/u;
const MARKS = Array.from({ length: 0x3000 }, (_, code) => String.fromCharCode(code)).filter((one) =>
  MARK.test(one),
);
const ADDRESS = 'http://127.0.0.1/api';

it('any text loses its marks, raw or escaped, and goes back to the server as it came', () => {
  const pieces = [...MARKS, '\\', 'u202e', '"', 'a', 'ש', '😀', '%'];
  let seed = 1;
  const piece = () => pieces[(seed = (seed * 48_271) % 2_147_483_647) % pieces.length];
  for (let round = 0; round < 2_000; round += 1) {
    const text = Array.from({ length: 8 }, piece).join('');
    const raw = JSON.stringify(text);
    const escaped = raw.replace(
      new RegExp(MARK, 'gu'),
      (mark) => `\\u${mark.charCodeAt(0).toString(16).padStart(4, '0').toUpperCase()}`,
    );
    for (const json of [raw, escaped]) {
      const read = parseJson(json) as string;
      expect(read).not.toMatch(MARK);
      expect(restoreMarks(read)).toBe(text);
      expect(restoreMarks(encodeURIComponent(read))).toBe(encodeURIComponent(text));
    }
  }
});

it('messages of the WebSocket have no marks', () => {
  expect(JSON.stringify(parseMessage('{"type":"x","name":"a\u202eb"}'))).not.toMatch(MARK);
});

it('a name from a response has no marks, and has them again in the next request', async () => {
  const sent: unknown[] = [];
  const fetch = (address: string, { body }: RequestInit) => {
    sent.push(address, body);
    return Promise.resolve(new Response('"disk:/\u202ea"'));
  };
  const name = (await request(ADDRESS, {}, fetch)) as string;
  expect(name).not.toMatch(MARK);
  await request(`${ADDRESS}?${new URLSearchParams({ name }).toString()}`, { body: name }, fetch);
  expect(sent.slice(2)).toEqual([`${ADDRESS}?name=disk%3A%2F%E2%80%AEa`, 'disk:/\u202ea']);
});

it('the address of the dashboard has no marks', () => {
  const { host, query } = parseHash('#/hosts/a%E2%80%AEb?q=%E2%80%8Eweb&resource=disk:/%E2%80%AE');
  expect([host, query.q]).toEqual(['ab', 'web']);
  expect(query.resource).toBe(parseJson('"disk:/\u202e"'));
});
