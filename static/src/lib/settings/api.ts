/** Requests with JSON. */

import { apiAddress, request } from '../request';

/** The answer to a request for `path` of the API. Throws `RequestError`. */
export async function send<T>(
  method: string,
  path: string,
  body?: unknown,
  timeoutMs?: number,
): Promise<T> {
  const content = { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  return (await request(
    apiAddress(path),
    { method, ...(body !== undefined && content) },
    fetch,
    timeoutMs,
  )) as T;
}
