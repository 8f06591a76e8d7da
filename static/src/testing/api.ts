/**
 * This module fakes the HTTP API for component tests. By default it responds like a new hub, and a
 * test overrides single routes with `Api.on`.
 */

import OPENAPI from '../../../docs/reference/openapi.json?raw';
import type { HistoryBody } from '../lib/charts/history';
import type {
  AlertList,
  ApiErrorCode,
  CheckChannels,
  Checks,
  FleetItems,
  FleetMetrics,
  Forecasts,
  HostChanges,
  HostRules,
  HostSeries,
  Login,
  Matches,
  OfflineAlerts,
  SettingsOverview,
  Uptime,
} from '../lib/generated';
import {
  alertListOf,
  enrollmentOf,
  LOGINS,
  metricsOf,
  OFFLINE_DEFAULTS,
  settingsOf,
} from './fixtures';
import type { State } from './server';

export interface ApiRequest {
  /** The method and the path below `/api/v1/`, such as `POST silences`. */
  readonly route: string;
  readonly query: Readonly<Record<string, string>>;
  readonly body: unknown;
  readonly signal: AbortSignal | null | undefined;
}

/** A handler returns either the JSON body or a complete `Response`. */
type Handler<Body> = (request: ApiRequest) => Body | Response | Promise<Body | Response>;

export const failure = (status: number, error: string, code?: ApiErrorCode): Response =>
  Response.json({ error, code }, { status });

/** Returns history with one sample for each series: the value 37, in the middle of the range. */
export function historyOf({ query }: ApiRequest): HistoryBody {
  const [from_ms, to_ms] = [Number(query.from), Number(query.to)];
  const values = { minimum: [37], average: [37], maximum: [37], samples: [1] };
  const series = (query.resource ?? '').split(',').map((resource) => ({ resource, ...values }));
  const timestamps_ms = [(from_ms + to_ms) / 2];
  return { from_ms, to_ms, step_ms: 10_000, tier: '10s', timestamps_ms, series };
}

const ROLES: readonly (string | undefined)[] = ['viewer', 'operator', 'admin'];

/** Turns a route into a regular expression. `*` and `{name}` match one path segment. */
const patternOf = (route: string) => new RegExp(`^${route.replaceAll(/\*|\{\w+\}/g, '[^/]+')}$`);

const { paths } = JSON.parse(OPENAPI) as {
  paths: Record<string, Record<string, { 'x-role'?: string }>>;
};

/** The routes of the real server, each with the lowest role that may use it. */
const ROUTES = Object.entries(paths).flatMap(([path, methods]) =>
  Object.entries(methods).map(([method, { 'x-role': role }]) => ({
    pattern: patternOf(`${method.toUpperCase()} ${path.replace('/api/v1/', '')}`),
    role,
  })),
);

export class Api {
  login: Login = LOGINS.anybody;
  readonly requests: ApiRequest[] = [];
  /**
   * Requested routes that have no handler, or that the real server would reject. Any fails the
   * test.
   */
  readonly unexpected: string[] = [];
  /** The newest handler comes first, and overrides older ones. */
  readonly #handlers: [RegExp, Handler<unknown>][] = [];

  constructor(state: () => State) {
    this.on<Login>('GET session', () => this.login);
    this.on<AlertList>('GET alerts', ({ query }) => {
      const active = query.state === 'cleared' ? [] : (state().alerts ?? []);
      return alertListOf(active.filter(({ host }) => (query.host ?? host) === host));
    });
    this.on<Checks>('GET checks', () => ({ checks: [] }));
    this.on<FleetMetrics>('GET metrics', () => ({ metrics: [], truncated: false }));
    this.on<FleetItems>('GET items', () => {
      const none = { items: [], groups: [], hosts: [], kinds: [], unknown_lists: [] };
      return { server_time_ms: Date.now(), total: 0, ...none };
    });
    this.on<Matches>('GET matches', () => ({
      hosts: ['web-1'],
      checks: [],
      total: 1,
      unmatched: [],
    }));
    this.on<CheckChannels>('GET checks/*/channels', () => ({ channels: [] }));
    this.on<OfflineAlerts>('GET offline-alerts', ({ query: { host } }) => {
      const all = { effective: OFFLINE_DEFAULTS, inherited: OFFLINE_DEFAULTS };
      return { all, hosts: host === undefined ? {} : { [host]: all } };
    });
    this.on('GET machines', () => enrollmentOf());
    this.on<SettingsOverview>('GET settings', () => ({ editing: 'on', present: ['rules'] }));
    this.on('GET settings/*', () => settingsOf());
    this.on('GET settings/*/thresholds', () => ({ thresholds: [] }));
    this.on<HostRules>('GET hosts/*/rules', () => ({ rules: [], notifications: [] }));
    this.on<Uptime>('GET */*/uptime', () => ({
      periods: [],
      outages: [],
      omitted_outages: 0,
      months: [],
      time_zone: 'UTC',
    }));
    this.on<Forecasts>('GET forecasts', () => ({ disks: [] }));
    this.on('GET hosts/*/usual', () => ({ hours: [] }));
    this.on('GET hosts/*/processes', () => ({ samples: [] }));
    this.on<HostChanges>('GET hosts/*/changes', () => ({
      alerts: [],
      start_ms: 0,
      step_ms: 1,
      metrics: [],
    }));

    const hostIn = ({ route }: ApiRequest) =>
      state().hosts?.find(({ host }) => route.includes(`/${host}/`));
    const noHost = () => failure(404, 'there is no such host');
    this.on('GET hosts/*/history', (request) => (hostIn(request) ? historyOf(request) : noHost()));
    this.on<HostSeries>('GET hosts/*/series', (request) => {
      const host = hostIn(request);
      if (host === undefined) return noHost();
      const series = Object.keys(metricsOf(host)).map((resource) => ({ resource }));
      return { host: host.host, series, truncated: false };
    });
  }

  /** Makes `handler` respond to `route` from now on. */
  on<Body>(route: string, handler: Handler<Body>): void {
    this.#handlers.unshift([patternOf(route), handler]);
  }

  /** Returns the bodies of all requests that were made to `route`. */
  sent(route: string): unknown[] {
    return this.requests.filter((one) => one.route === route).map(({ body }) => body);
  }

  /** Replaces the global `fetch`. */
  async fetch(address: string, { method = 'GET', body, signal }: RequestInit): Promise<Response> {
    const { pathname, searchParams } = new URL(address);
    const request = {
      route: `${method} ${decodeURIComponent(pathname.replace('/api/v1/', ''))}`,
      query: Object.fromEntries(searchParams),
      body: typeof body === 'string' ? (JSON.parse(body) as unknown) : undefined,
      signal,
    };
    this.requests.push(request);
    const [, handler] = this.#handlers.find(([pattern]) => pattern.test(request.route)) ?? [];
    const real = ROUTES.find(({ pattern }) => pattern.test(request.route));
    const isAllowed = real && ROLES.indexOf(real.role) <= ROLES.indexOf(this.login.role);
    if (real && !isAllowed && method !== 'GET' && this.login === LOGINS.local)
      return failure(403, 'this needs the first admin', 'needs_first_admin');
    if (handler === undefined || !isAllowed) {
      this.unexpected.push(request.route);
      return failure(404, 'there is no such route');
    }
    const response = await handler(request);
    return response instanceof Response ? response : Response.json(response);
  }
}
