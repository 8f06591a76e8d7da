import { expect, it } from 'vitest';
import { PROXY } from './messages/sign-in';
import { PROXY_SIGN_IN, request, RequestError, whenProxyAsks } from './request';

const page = (status: number) =>
  new Response('<html>Sign in</html>', { status, headers: { 'content-type': 'text/html' } });
const refusal = (status: number) => Response.json({ error: 'no' }, { status });

function redirect(): Response {
  const response = Response.error();
  return Object.defineProperty(response, 'type', { value: 'opaqueredirect' });
}

it.each([
  ['a redirect', 'hosts', redirect(), PROXY_SIGN_IN, PROXY.signIn],
  ['a sign-in page', 'hosts', page(200), PROXY_SIGN_IN, PROXY.signIn],
  ['the 401 of a proxy', 'hosts', page(401), PROXY_SIGN_IN, PROXY.signIn],
  ['the 403 of a proxy', 'hosts', page(403), PROXY_SIGN_IN, PROXY.signIn],
  ['the JSON of a proxy', 'session', refusal(401), PROXY_SIGN_IN, PROXY.signIn],
  ['the 413 of a proxy', 'hosts', page(413), 413, PROXY.tooLarge],
  ['the 502 of a proxy', 'hosts', page(502), 502, undefined],
  ['the 401 of the server', 'hosts', refusal(401), 401, 'no'],
  ['the 403 of the server', 'hosts', refusal(403), 403, 'no'],
  ['the 413 of the server', 'hosts', refusal(413), 413, 'no'],
])('recognises %s', async (_, path, response, status, serverMessage) => {
  const reported: boolean[] = [];
  whenProxyAsks((isAsking) => reported.push(isAsking));
  const sent = request(`http://hub/api/v1/${path}`, {}, (_, { redirect }) => {
    expect(redirect).toBe('manual');
    return Promise.resolve(response);
  });
  await expect(sent).rejects.toBeInstanceOf(RequestError);
  await expect(sent).rejects.toMatchObject({ status, serverMessage });
  expect(reported).toEqual([status === PROXY_SIGN_IN]);
});
