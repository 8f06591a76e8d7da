import { describe, expect, it } from 'vitest';
import { historyUrls, HistoryError, readHistory, type HistoryQuery } from './history';

const QUERY: HistoryQuery = {
  host: 'web-1',
  resources: ['cpu', 'disk:/var log'],
  fromMs: 1_000.4,
  toMs: 2_000.2,
  points: 300,
};

const BODY = {
  host: 'web-1',
  from_ms: 1_000,
  to_ms: 31_000,
  step_ms: 10_000,
  tier: '10s',
  timestamps_ms: [0, 10_000, 20_000],
  series: [
    {
      resource: 'cpu',
      minimum: [1, null, 2],
      average: [2, null, 2.5],
      maximum: [3, null, 3],
      samples: [10, 0, 10],
    },
  ],
};

const signal = () => new AbortController().signal;
const responding = (status: number, body: unknown) => () =>
  Promise.resolve(new Response(JSON.stringify(body), { status }));

async function errorKindOf(response: Promise<unknown>): Promise<string> {
  const error: unknown = await response.then(
    () => 'an answer',
    (reason: unknown) => reason,
  );
  return error instanceof HistoryError ? `${error.kind}: ${error.message}` : String(error);
}

describe('the address of a query', () => {
  it('is beside the dashboard, under any base path', () => {
    const [address] = historyUrls(QUERY, 'https://example.com/monitor/#/hosts/web-1');
    const url = new URL(address ?? '');
    expect(url.pathname).toBe('/monitor/api/v1/hosts/web-1/history');
    expect(Object.fromEntries(url.searchParams)).toEqual({
      from: '1000',
      to: '2001',
      points: '300',
      resource: 'cpu,disk:/var log',
    });
    expect(url.hash).toBe('');
  });

  it('is split for many names, with the same columns in each part', () => {
    const resources = Array.from({ length: 150 }, (_, i) => `temperature:${i}`);
    const parts = historyUrls({ ...QUERY, resources, points: 10_000 }, 'http://a/');
    expect(parts).toHaveLength(3);
    const points = parts.map((address) => Number(new URL(address).searchParams.get('points')));
    expect(new Set(points).size).toBe(1);
    expect((points[0] ?? 0) * 64).toBeLessThanOrEqual(100_000);
  });

  it('has a parameter of its own for each name with a comma', () => {
    const resources = ['disk:/a,b', 'cpu', 'cpu'];
    const { searchParams } = new URL(historyUrls({ ...QUERY, resources }, 'http://a/')[0] ?? '');
    expect(searchParams.get('resource')).toBe('cpu');
    expect(searchParams.getAll('metric')).toEqual(['disk:/a,b']);
  });
});

describe('a response', () => {
  it('is read in columns', async () => {
    const response = await readHistory(QUERY, signal(), 'http://a/', responding(200, BODY));
    expect(response.stepMs).toBe(10_000);
    expect(response.series.get('cpu')?.average).toEqual([2, null, 2.5]);
  });

  it('of several requests is one', async () => {
    const resources = Array.from({ length: 65 }, (_, i) => `temperature:${i}`);
    const fetch = (address: string) => {
      const names = new URL(address).searchParams.get('resource')?.split(',') ?? [];
      const series = names.map((resource) => ({ ...BODY.series[0], resource }));
      return Promise.resolve(Response.json({ ...BODY, series }));
    };
    const response = await readHistory({ ...QUERY, resources }, signal(), 'http://a/', fetch);
    expect(response.series.size).toBe(65);
  });
});

describe('a missing response', () => {
  it.each([
    [404, { error: 'no such host' }, 'unknown: no such host'],
    [503, { error: 'nothing is stored', code: 'history_off' }, 'off: nothing is stored'],
    [503, { error: 'the disk is off' }, 'busy: the disk is off'],
    [503, { error: 'too many questions' }, 'busy: too many questions'],
    [502, {}, 'unreachable: the server responded with status 502'],
    [400, { error: 'points must be a whole number' }, 'failed: points must be a whole number'],
  ])('is classified by its status and code: %i %o', async (status, body, expected) => {
    const response = readHistory(QUERY, signal(), 'http://a/', responding(status, body));
    expect(await errorKindOf(response)).toBe(expected);
  });

  it.each([
    [200, 'failed: the server responded with something unexpected'],
    [403, 'failed: the reverse proxy asks you to sign in again, and did not pass the request on'],
    [404, 'failed: the server responded with status 404'],
    [500, 'failed: the server responded with status 500'],
    [502, 'unreachable: the server responded with status 502'],
    [503, 'unreachable: the server responded with status 503'],
  ])('of a proxy is classified by its status: %i', async (status, expected) => {
    const fetch = () => Promise.resolve(new Response('<h1>A proxy</h1>', { status }));
    expect(await errorKindOf(readHistory(QUERY, signal(), 'http://a/', fetch))).toBe(expected);
  });

  it('is unreachable when no request arrives', async () => {
    const fetch = () => Promise.reject(new TypeError('Failed to fetch'));
    expect(await errorKindOf(readHistory(QUERY, signal(), 'http://a/', fetch))).toBe(
      'unreachable: Failed to fetch',
    );
  });

  it('is no error when the request was cancelled', async () => {
    const controller = new AbortController();
    const fetch = () => {
      controller.abort(new Error('another range'));
      return Promise.reject(new TypeError('aborted'));
    };
    const response = readHistory(QUERY, controller.signal, 'http://a/', fetch);
    expect(await errorKindOf(response)).toBe('Error: another range');
  });
});
