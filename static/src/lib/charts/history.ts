/** Loads the history of one host from the server. */

import { MAX_HISTORY_VALUES, MAX_HISTORY_NAMES } from '../generated/constants';
import { request, RequestError, type Fetch } from '../request';

/** Requests the values of some resources over a time range, in at most `points` columns. */
export interface HistoryQuery {
  readonly host: string;
  readonly resources: readonly string[];
  /**
   * For a stacked chart, a pattern such as `container:*:cpu`, which is used instead of `resources`.
   * The response has the largest matching series, and the sum of the rest.
   */
  readonly stack?: string | undefined;
  readonly fromMs: number;
  readonly toMs: number;
  readonly points: number;
}

/** The values of one resource, by column. A column without a sample is `null`. */
export interface HistorySeries {
  readonly minimum: readonly (number | null)[];
  readonly average: readonly (number | null)[];
  readonly maximum: readonly (number | null)[];
  readonly samples: readonly number[];
  readonly unit?: string;
  /** For the series of an item, such as a container: the time between two reports of its list. */
  readonly every_ms?: number;
  /** The last value before the range, with its time, if it is still valid when the range begins. */
  readonly previous?: readonly [timestampMs: number, average: number];
}

export interface HistoryResponse {
  readonly fromMs: number;
  readonly toMs: number;
  /** Width of a column. */
  readonly stepMs: number;
  /** The width of the stored buckets, or `raw` for single samples. A column may merge several. */
  readonly tier: string;
  /** Starts of the columns. */
  readonly timestampsMs: readonly number[];
  readonly series: ReadonlyMap<string, HistorySeries>;
}

/** The response as the server sends it: see docs/reference/routes.md. */
export interface HistoryBody {
  readonly from_ms: number;
  readonly to_ms: number;
  readonly step_ms: number;
  readonly tier: string;
  readonly timestamps_ms: readonly number[];
  readonly series: readonly (HistorySeries & { readonly resource: string })[];
}

/** Why history could not be loaded. The kind decides whether the dashboard retries. */
export type HistoryErrorKind =
  /** The server keeps no history. */
  | 'off'
  /** The server has no history of the host. */
  | 'unknown'
  /** The server is overloaded; a retry may succeed. */
  | 'busy'
  /** The server could not be reached. */
  | 'unreachable'
  /** The server rejected the request. */
  | 'failed';

export class HistoryError extends RequestError {
  readonly kind: HistoryErrorKind;

  constructor(kind: HistoryErrorKind, message: string) {
    super(message);
    this.kind = kind;
  }
}

/** The URLs of the requests for a query. A query with many resources needs several. */
export function historyUrls(query: HistoryQuery, baseUri: string): string[] {
  const names = [...new Set(query.resources)];
  const requests: string[] = [];
  const count = query.stack === undefined ? names.length : 1;
  for (let first = 0; first < count; first += MAX_HISTORY_NAMES) {
    const some = names.slice(first, first + MAX_HISTORY_NAMES);
    const address = new URL(`api/v1/hosts/${encodeURIComponent(query.host)}/history`, baseUri);
    address.hash = '';
    address.search = new URLSearchParams({
      from: String(Math.max(0, Math.floor(query.fromMs))),
      to: String(Math.ceil(query.toMs)),
      points: String(pointsFor(query)),
    }).toString();
    if (query.stack !== undefined) address.searchParams.set('stack', query.stack);
    // The parameter `resource` takes names separated by commas. A name that contains a comma is
    // sent in a `metric` parameter instead.
    const plain = some.filter((name) => !name.includes(','));
    if (plain.length > 0) address.searchParams.set('resource', plain.join(','));
    for (const name of some) if (name.includes(',')) address.searchParams.append('metric', name);
    requests.push(address.href);
  }
  return requests;
}

/**
 * The number of columns. All requests of a query use the same number, so that their responses can
 * be merged.
 */
function pointsFor({ points, resources }: HistoryQuery): number {
  const names = Math.min(MAX_HISTORY_NAMES, Math.max(1, resources.length));
  return Math.max(1, Math.min(Math.floor(points), Math.floor(MAX_HISTORY_VALUES / names)));
}

/** Throws `HistoryError` on failure, and the signal's reason when it is cancelled. */
export async function readHistory(
  query: HistoryQuery,
  signal: AbortSignal,
  baseUri: string,
  fetch: Fetch,
): Promise<HistoryResponse> {
  const responses = await Promise.all(
    historyUrls(query, baseUri).map(async (address) => readPart(address, signal, fetch)),
  );
  const [first, ...others] = responses;
  if (first === undefined) return emptyResponse(query);
  const series = new Map(first.series);
  for (const other of others) {
    if (other.stepMs !== first.stepMs || other.timestampsMs[0] !== first.timestampsMs[0]) {
      throw new HistoryError('failed', 'two parts of one answer have different columns');
    }
    for (const [name, columns] of other.series) series.set(name, columns);
  }
  return { ...first, series };
}

function emptyResponse({ fromMs, toMs }: HistoryQuery): HistoryResponse {
  return { fromMs, toMs, stepMs: toMs - fromMs, tier: 'raw', timestampsMs: [], series: new Map() };
}

async function readPart(
  address: string,
  signal: AbortSignal,
  fetch: Fetch,
): Promise<HistoryResponse> {
  try {
    const sent = (await request(address, { signal }, fetch)) as HistoryBody;
    return {
      fromMs: sent.from_ms,
      toMs: sent.to_ms,
      stepMs: sent.step_ms,
      tier: sent.tier,
      timestampsMs: sent.timestamps_ms,
      series: new Map(sent.series.map((series) => [series.resource, series])),
    };
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    const { status, serverMessage, message } = error;
    if (status === undefined) throw new HistoryError('unreachable', message);
    const reason = serverMessage ?? `the server responded with ${message}`;
    throw new HistoryError(errorKindOf(error), reason);
  }
}

function errorKindOf({ status, serverMessage, code }: RequestError): HistoryErrorKind {
  // An error without the server's message came from a reverse proxy.
  if (status === 404) return serverMessage === undefined ? 'failed' : 'unknown';
  if (status === 502 || status === 504) return 'unreachable';
  if (status !== 503) return 'failed';
  if (serverMessage === undefined) return 'unreachable';
  return code === 'history_off' ? 'off' : 'busy';
}
