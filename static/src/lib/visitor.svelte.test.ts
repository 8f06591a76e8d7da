import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Login } from './generated';
import { Visitor } from './visitor.svelte';

let sent: { address: string; method: string; body: unknown }[];
let responses: (Response | Promise<Response>)[];
let visitor: Visitor;

const ADDRESS = 'https://monitor.example/under/api/v1/session';
const ADA: Login = {
  state: 'on',
  can_sign_out: true,
  can_sign_out_everywhere: true,
  name: 'ada',
  role: 'operator',
};
const LOBBY: Login = { ...ADA, can_sign_out_everywhere: false, name: 'lobby', role: 'viewer' };
const NEEDED: Login = { state: 'needed', can_sign_out: false, can_sign_out_everywhere: false };

beforeEach(() => {
  sent = [];
  responses = [];
  visitor = new Visitor();
  vi.stubGlobal('document', { baseURI: 'https://monitor.example/under/' });
  vi.stubGlobal('fetch', (address: string, options: RequestInit) => {
    const body: unknown = typeof options.body === 'string' ? JSON.parse(options.body) : undefined;
    sent.push({ address, method: options.method ?? '', body });
    return responses.shift() ?? Promise.reject(new TypeError('no server'));
  });
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const open = (hash: string) => {
  const replaced: string[] = [];
  vi.stubGlobal('location', { hash });
  vi.stubGlobal('history', {
    replaceState: (_: null, __: string, to: string) => replaced.push(to),
  });
  visitor.consumeAccessLink();
  return replaced;
};

it('nobody may act before the server has responded, and the request is retried until it does', async () => {
  vi.useFakeTimers();
  const loads = [visitor.load(), visitor.load()];
  await vi.advanceTimersByTimeAsync(0);
  expect([visitor.may('viewer'), visitor.mustSignIn]).toEqual([false, false]);
  responses = [Response.json(ADA)];
  await vi.advanceTimersByTimeAsync(10_000);
  expect(await Promise.all(loads)).toEqual([false, false]);
  expect([sent.length, visitor.may('viewer')]).toEqual([3, true]);
});

it('the sign-in form does not appear between adding the first admin and signing in', async () => {
  let respond: ((response: Response) => void) | undefined;
  const signIn = new Promise<Response>((resolve) => (respond = resolve));
  responses = [Response.json({}), Response.json(NEEDED), signIn];
  const added = visitor.addFirstAdmin({ code: '1234', name: 'ada', password: 'long enough' });
  await visitor.load();
  expect(visitor.mustSignIn).toBe(false);
  respond?.(Response.json(ADA));
  await added;
  expect(visitor.name).toBe('ada');
});

it('a role may do what those before it may', async () => {
  responses = [Response.json(ADA)];
  await visitor.load();
  const may = (['viewer', 'operator', 'admin'] as const).map((role) => visitor.may(role));
  expect(may).toEqual([true, true, false]);
  expect([visitor.name, visitor.canSignOut, visitor.canSignOutEverywhere]).toEqual([
    'ada',
    true,
    true,
  ]);
});

it('whom a proxy names is not signed in where there are no users', async () => {
  responses = [Response.json({ ...NEEDED, state: 'off', name: 'ada', role: 'admin' })];
  await visitor.load();
  expect([visitor.name, visitor.isSignedIn, visitor.mustSignIn]).toEqual(['ada', false, false]);
});

it.each([
  ['#/link/4c1f', '#/'],
  ['#/link/4c1f?theme=dark', '#/?theme=dark'],
  ['#/link/4c1f/wall', '#/wall'],
  ['#/link/4c1f/wall/', '#/wall/'],
  ['#/link/4c1f/wall?q=label:role=db', '#/wall?q=label:role=db'],
])('the link %s leaves the address %s', (hash, left) => {
  const replaceState = vi.fn();
  vi.stubGlobal('location', { hash });
  vi.stubGlobal('history', { replaceState });
  expect(visitor.consumeAccessLink()).toBe(true);
  expect(replaceState).toHaveBeenCalledWith(null, '', left);
});

it('a wrong password is reported with the reason of the server', async () => {
  responses = [
    Response.json(NEEDED),
    Response.json({ error: 'name or password is wrong' }, { status: 401 }),
    Response.json(ADA),
  ];
  await visitor.load();
  expect(visitor.mustSignIn).toBe(true);
  expect(await visitor.signIn('ada', 'guess')).toBe(false);
  expect(visitor.problem).toBe('Name or password is wrong.');
  expect(await visitor.signIn('ada', 'correct horse')).toBe(true);
  expect([visitor.problem, visitor.mustSignIn]).toEqual(['', false]);
  expect(sent.at(-1)).toEqual({
    address: ADDRESS,
    method: 'POST',
    body: { name: 'ada', password: 'correct horse' },
  });
});

it('a link leaves the address and signs in once', async () => {
  expect(open('#/link/0a1b')).toEqual(['#/']);
  responses = [Response.json(NEEDED), Response.json(LOBBY)];
  expect(await visitor.load()).toBe(true);
  expect([visitor.canSignOut, visitor.canSignOutEverywhere]).toEqual([true, false]);
  expect(sent.at(-1)).toEqual({ address: ADDRESS, method: 'POST', body: { link: '0a1b' } });
  responses = [Response.json(NEEDED)];
  expect(await visitor.load()).toBe(false);
});

it('a link replaces the one before', async () => {
  open('#/link/0a1b');
  responses = [Response.json(LOBBY), Response.json({ ...LOBBY, name: 'hall' })];
  expect(await visitor.load()).toBe(true);
  expect(visitor.name).toBe('hall');
});

it('a link does not replace a user', async () => {
  open('#/link/0a1b');
  responses = [Response.json(ADA)];
  expect(await visitor.load()).toBe(false);
  expect([sent.length, visitor.name]).toEqual([1, 'ada']);
});

it('other addresses stay as they are', () => {
  expect(open('#/alerts')).toEqual([]);
});

it('signing out everywhere is asked for, and the server says who has to sign in', async () => {
  responses = [new Response(null, { status: 204 }), Response.json(NEEDED)];
  expect(await visitor.signOut(true)).toBe('');
  expect(sent.map(({ address, method }) => [method, address])).toEqual([
    ['DELETE', `${ADDRESS}?everywhere=true`],
    ['GET', ADDRESS],
  ]);
  expect(visitor.mustSignIn).toBe(true);
});

it('a failed sign-out is reported', async () => {
  expect(await visitor.signOut(false)).toContain('The server cannot be reached.');
  responses = [Response.json({ error: 'the file of users is locked' }, { status: 503 })];
  expect(await visitor.signOut(false)).toBe('The file of users is locked.');
});

/** Signs in with an access link in a browser that has local storage, and returns the storage. */
async function keepLink() {
  const stored = new Map<string, string>();
  vi.stubGlobal('localStorage', {
    getItem: (key: string) => stored.get(key),
    setItem: (key: string, value: string) => stored.set(key, value),
    removeItem: (key: string) => stored.delete(key),
  });
  open('#/link/0a1b');
  responses = [Response.json(NEEDED), Response.json(LOBBY)];
  await visitor.load();
  expect([...stored]).toEqual([['resources.link./under/', '0a1b']]);
  return stored;
}

it('a kept link outlasts a server that is busy, and is forgotten when it has ended', async () => {
  const stored = await keepLink();
  visitor = new Visitor();
  responses = [Response.json(NEEDED), Response.json({ error: 'busy' }, { status: 503 })];
  expect(await visitor.load()).toBe(false);
  responses = [Response.json(NEEDED), Response.json(LOBBY)];
  expect(await visitor.load()).toBe(true);
  expect(sent.at(-1)?.body).toEqual({ link: '0a1b' });
  responses = [Response.json(NEEDED), Response.json({ error: 'ended' }, { status: 401 })];
  expect(await visitor.load()).toBe(false);
  expect(stored.size).toBe(0);
});

it('signing out, or in as a user, forgets the link', async () => {
  let stored = await keepLink();
  responses = [new Response(null, { status: 204 }), Response.json(NEEDED)];
  await visitor.signOut(false);
  expect([stored.size, visitor.mustSignIn]).toEqual([0, true]);
  stored = await keepLink();
  responses = [Response.json(ADA)];
  await visitor.load();
  expect(stored.size).toBe(0);
});
