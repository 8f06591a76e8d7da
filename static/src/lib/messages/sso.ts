/** Defines the texts for single sign-on with an OpenID Connect provider. */

export const OR_LOCAL = 'or as a local user';

/** The error messages, by the code with which the server redirects the browser back. */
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
