/** Defines the texts for single sign-on with an OpenID Connect provider. */

export const OR_LOCAL = 'or as a local user';

/** The error messages, by the code with which the server redirects the browser back. */
export const SSO_FAILURES: ReadonlyMap<string, string> = new Map([
  [
    'no_role',
    'Your account has no access to this dashboard, because it is not in any of the allowed groups. Ask your administrator to add you to one.',
  ],
  ['denied', 'The sign-in was cancelled, or the provider denied it.'],
  ['expired', 'The sign-in took too long, or began in another browser. Try again.'],
  ['unreachable', 'The sign-in provider is not responding. Try again later.'],
  ['failed', 'The sign-in failed. Your administrator can find the cause in the server’s log.'],
]);
