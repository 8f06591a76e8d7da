/**
 * Runs a real OpenID Connect provider on loopback, with HTTPS. Its name is `localhost` and the
 * dashboard's is `127.0.0.1`, so browsers treat them as two sites.
 */

import { execFileSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import Provider from 'oidc-provider';

export const CLIENT = { client_id: 'resources', client_secret: 'a secret: 100% +' };

/** Replaces the provider's own sign-in form, which loads a font from the internet. */
const FORM = `<!doctype html><title>Provider</title><link rel="icon" href="data:,">
<form method="post"><label>Account <input name="account"></label><button>Continue</button></form>`;

/**
 * Starts the provider. `groups` maps each account to its groups, and may change later. Resolves
 * with the `issuer`, the path of its `certificate` in `dir`, and `stop`.
 */
export async function startProvider(dir, redirectUri, groups) {
  const [key, certificate] = [join(dir, 'provider.key'), join(dir, 'provider.pem')];
  const request =
    'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost';
  execFileSync('openssl', [...request.split(' '), '-keyout', key, '-out', certificate], {
    stdio: 'pipe',
  });
  const server = createServer({ key: readFileSync(key), cert: readFileSync(certificate) });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const issuer = `https://localhost:${server.address().port}`;
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const provider = new Provider(issuer, {
    clients: [{ ...CLIENT, redirect_uris: [redirectUri] }],
    jwks: { keys: [privateKey.export({ format: 'jwk' })] },
    cookies: { keys: ['only for tests'] },
    claims: { profile: ['preferred_username'], groups: ['groups'] },
    features: { devInteractions: { enabled: false } },
    pkce: { required: () => true },
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    findAccount: (_, accountId) => ({
      accountId,
      claims: () => ({ sub: accountId, preferred_username: accountId, groups: groups[accountId] }),
    }),
  });
  const serve = provider.callback();
  server.on('request', (request, response) => {
    if (request.url.startsWith('/interaction/')) void interact(provider, request, response);
    else serve(request, response);
  });
  const stop = () => {
    server.close();
    server.closeAllConnections();
  };
  return { issuer, certificate, stop };
}

/** Asks for the name of an account, and signs it in without a password. An empty name cancels. */
async function interact(provider, request, response) {
  if (request.method === 'GET') return response.setHeader('content-type', 'text/html').end(FORM);
  const accountId = new URLSearchParams(await text(request)).get('account');
  if (!accountId)
    return provider.interactionFinished(request, response, { error: 'access_denied' });
  const { params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId, clientId: CLIENT.client_id });
  grant.addOIDCScope(params.scope);
  const result = { login: { accountId }, consent: { grantId: await grant.save() } };
  return provider.interactionFinished(request, response, result);
}
