/** Sends HTTP requests to the server's API, for everything that the WebSocket does not carry. */

import { parseJson, restoreMarks } from './bidi';
import type { ApiErrorCode } from './generated';
import { PROXY } from './messages/sign-in';

interface Details {
  readonly code?: ApiErrorCode;
  readonly field?: readonly string[];
  readonly detail?: string;
  readonly text?: string;
}

/** The server could not be reached, or it responded with an error. */
export class RequestError extends Error {
  override readonly name = 'RequestError';
  /** The HTTP status; `undefined` if there was no response. */
  readonly status: number | undefined;
  /**
   * The server's error message. For a response from a reverse proxy it is our own explanation, or
   * `undefined` if there is none.
   */
  readonly serverMessage: string | undefined;
  /** Identifies some errors. Decide by this code, never by the message. */
  readonly code: ApiErrorCode | undefined;
  /** The path of keys to the value that the server rejected. */
  readonly field: readonly string[];
  /** The server's message without the name of the entry that has the error. */
  readonly detail: string | undefined;
  /**
   * Set if a change could not be saved because its service runs on another host. It is the change
   * as text, which the user can paste into that service's configuration file.
   */
  readonly text: string | undefined;

  constructor(message: string, status?: number, serverMessage?: string, details?: Details) {
    super(message);
    this.status = status;
    this.serverMessage = serverMessage;
    this.code = details?.code;
    this.field = details?.field ?? [];
    this.detail = details?.detail;
    this.text = details?.text;
  }
}

/** `fetch`, or a stand-in for it in a test. */
export type Fetch = (address: string, options: RequestInit) => Promise<Response>;

/** The default timeout. It is well above the 5 s after which the server itself gives up. */
const TIMEOUT_MS = 15_000;

/**
 * The status of a `RequestError` when a reverse proxy wants a sign-in, whichever status it has used.
 * The server never sends it.
 */
export const PROXY_SIGN_IN = 511;

let unauthorized: (() => void) | undefined;
let proxyAsks: ((isAsking: boolean) => void) | undefined;
let createFirstAdmin: (() => Promise<boolean>) | undefined;

/**
 * Calls `create` when the server refuses a change for lack of the first admin. The change is sent
 * again if that resolves to `true`.
 */
export function whenFirstAdminIsNeeded(create: () => Promise<boolean>): void {
  createFirstAdmin = create;
}

/** Tells `listener` after each request whether a reverse proxy has asked for a sign-in instead. */
export function whenProxyAsks(listener: (isAsking: boolean) => void): void {
  proxyAsks = listener;
}

/**
 * Calls `listener` whenever the server responds with 401, which means that the user must sign in.
 */
export function whenUnauthorized(listener: () => void): void {
  unauthorized = listener;
}

/** The full URL of an API path, including the dashboard's base path. */
export const apiUrl = (path: string): string => new URL(`api/v1/${path}`, document.baseURI).href;

/**
 * Returns the response's JSON, or `undefined` for an empty body. Throws `RequestError`, or the
 * signal's reason when the request was cancelled.
 */
export async function request(
  address: string,
  options: RequestInit,
  fetch: Fetch,
  timeoutMs = TIMEOUT_MS,
): Promise<unknown> {
  const attempt = () => fetchText(address, options, timeoutMs, fetch);
  const { text, status } = await attempt().catch(async (error: unknown) => {
    const needsAdmin = error instanceof RequestError && error.code === 'needs_first_admin';
    const isChange = (options.method ?? 'GET') !== 'GET';
    if (needsAdmin && isChange && (await createFirstAdmin?.())) return attempt();
    throw error;
  });
  const body = parsed(text);
  // A body that is not JSON did not come from the server.
  if (body !== undefined || text === '') return body;
  throw new RequestError('something unexpected', status);
}

/** Sends `body` as JSON to an API path, and returns the response's JSON. Throws `RequestError`. */
export async function send<T>(
  method: string,
  path: string,
  body?: unknown,
  timeoutMs?: number,
): Promise<T> {
  const content = { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  return (await request(
    apiUrl(path),
    { method, ...(body !== undefined && content) },
    fetch,
    timeoutMs,
  )) as T;
}

/** Returns the text of a CSV response. Throws `RequestError`. */
export async function requestCsv(
  address: string,
  timeoutMs: number,
  fetch: Fetch,
): Promise<string> {
  const { text, status, headers } = await fetchText(address, {}, timeoutMs, fetch);
  if (headers.get('content-type')?.startsWith('text/csv')) return text;
  throw new RequestError('something unexpected', status);
}

async function fetchText(address: string, options: RequestInit, timeoutMs: number, fetch: Fetch) {
  const { signal } = options;
  const timeout = AbortSignal.timeout(timeoutMs);
  let response: Response;
  let text: string;
  try {
    response = await fetch(restoreMarks(address), {
      ...options,
      // The API never redirects. Following a proxy to another origin would look like an outage.
      redirect: 'manual',
      ...(typeof options.body === 'string' && { body: restoreMarks(options.body) }),
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
    });
    text = await response.text();
  } catch (error) {
    signal?.throwIfAborted();
    proxyAsks?.(false);
    throw new RequestError(error instanceof Error ? error.message : String(error));
  }
  const { ok, status, headers } = response;
  const body = ok ? undefined : parsed(text);
  const serverMessage = errorOf(body);
  // The server never refuses to report the session, so such a refusal is a proxy's even as JSON.
  const isReadingSession = address.endsWith('/v1/session') && (options.method ?? 'GET') === 'GET';
  const isAsking = asksToSignIn(
    response,
    status === 401 && isReadingSession ? undefined : serverMessage,
  );
  proxyAsks?.(isAsking);
  if (isAsking) throw new RequestError(`status ${status}`, PROXY_SIGN_IN, PROXY.signIn);
  if (ok) return { text, status, headers };
  if (status === 401) unauthorized?.();
  const details = serverMessage === undefined ? undefined : (body as Details);
  const message = serverMessage ?? (status === 413 ? PROXY.tooLarge : undefined);
  throw new RequestError(`status ${status}`, status, message, details);
}

/** Whether a reverse proxy has responded with a redirect, its sign-in page or its own refusal. */
function asksToSignIn({ type, ok, status, headers }: Response, serverMessage?: string): boolean {
  if (ok) return headers.get('content-type')?.startsWith('text/html') === true;
  const isDenied = [401, 403, PROXY_SIGN_IN].includes(status) && serverMessage === undefined;
  return isDenied || type === 'opaqueredirect';
}

/**
 * Parses JSON; `undefined` for other text, such as an empty body or a reverse proxy's error page.
 */
function parsed(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return undefined;
  }
}

function errorOf(body: unknown): string | undefined {
  const error = typeof body === 'object' && body !== null && 'error' in body ? body.error : '';
  return typeof error === 'string' && error !== '' ? error : undefined;
}
