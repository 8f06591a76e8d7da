import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { acknowledge, endSilence, readAlerts, silence } from './api';
import { alertOf } from './fixtures';

let sent: { address: string; method: string; body: unknown }[];
let response: () => Response | Promise<Response>;

beforeEach(() => {
  sent = [];
  response = () => Response.json({});
  vi.stubGlobal('document', { baseURI: 'https://monitor.example/under/#/alerts' });
  vi.stubGlobal('fetch', (address: string, options: RequestInit) => {
    const body: unknown = typeof options.body === 'string' ? JSON.parse(options.body) : undefined;
    sent.push({ address, method: options.method ?? '', body });
    return response();
  });
});

afterEach(() => {
  vi.unstubAllGlobals();
});

const API = 'https://monitor.example/under/api/v1/';

describe('a request for alerts', () => {
  it('has only the parameters that are set', async () => {
    response = () => Response.json({ alerts: [alertOf()], next: 'n' });
    const query = { state: 'cleared', host: 'web 1', kind: undefined, limit: 50 } as const;
    expect(await readAlerts(query)).toEqual({ alerts: [alertOf()], next: 'n' });
    expect(sent[0]?.address).toBe(`${API}alerts?state=cleared&host=web+1&limit=50`);
  });

  it('fails with a response that is not JSON', async () => {
    response = () => new Response('<html>');
    await expect(readAlerts({ state: 'all' })).rejects.toMatchObject({
      message: 'something unexpected',
    });
  });
});

describe('an action on alerts', () => {
  it('is sent to the server', async () => {
    await acknowledge('a/b', 'Ada', 'on it');
    await silence({ host: 'web-1', kind: 'level', resource: 'cpu', for_ms: 5, by: 'Ada' });
    response = () => new Response(null, { status: 204 });
    await endSilence('s', 'Ada & Bob');
    await endSilence('s', '');
    expect(sent).toEqual([
      {
        address: `${API}alerts/a%2Fb/acknowledgement`,
        method: 'POST',
        body: { by: 'Ada', note: 'on it' },
      },
      {
        address: `${API}silences`,
        method: 'POST',
        body: { host: 'web-1', kind: 'level', resource: 'cpu', for_ms: 5, by: 'Ada' },
      },
      { address: `${API}silences/s?by=Ada+%26+Bob`, method: 'DELETE', body: undefined },
      { address: `${API}silences/s`, method: 'DELETE', body: undefined },
    ]);
  });

  it('fails when a proxy responds with its login page', async () => {
    response = () => new Response('<html>');
    for (const done of [
      acknowledge('a', 'Ada'),
      silence({ host: 'web-1', for_ms: 5, by: 'Ada' }),
      endSilence('s', 'Ada'),
    ]) {
      await expect(done).rejects.toMatchObject({ message: 'something unexpected' });
    }
  });

  it('fails with the error of the server', async () => {
    response = () => Response.json({ error: 'the broker is away' }, { status: 503 });
    await expect(acknowledge('a', 'Ada')).rejects.toMatchObject({
      serverMessage: 'the broker is away',
    });
    response = () => new Response('<html>', { status: 502 });
    await expect(endSilence('s', 'Ada')).rejects.toMatchObject({ status: 502 });
  });

  it('fails without a server message when the server cannot be reached', async () => {
    response = () => Promise.reject(new TypeError('Failed to fetch'));
    await expect(acknowledge('a', 'Ada')).rejects.toMatchObject({ serverMessage: undefined });
  });

  it('throws the reason of its signal when it is cancelled', async () => {
    const control = new AbortController();
    control.abort(new Error('gone'));
    response = () => Promise.reject(new TypeError('aborted'));
    await expect(readAlerts({ state: 'all' }, control.signal)).rejects.toThrow('gone');
  });
});
