/** What the dashboard says about signing in at an OpenID Connect provider. */

export const OR_LOCAL = 'or as a local user';

/** By the word with which the server sends a browser back. */
export const SSO_FAILURES: ReadonlyMap<string, string> = new Map([
  [
    'no_role',
    'Your account has no access to this dashboard, as it is in none of the groups that may use it. Ask your administrator to add you to one.',
  ],
  ['denied', 'The sign-in was cancelled, or the provider denied it.'],
  ['expired', 'The sign-in took too long, or began in another browser. Try again.'],
  ['unreachable', 'The sign-in provider does not respond. Try again later.'],
  ['failed', 'The sign-in failed. Your administrator finds the cause in the log of this server.'],
]);
