/** Defines the texts for signing in, and for a WebSocket that is rejected. */

import type { Role } from '../generated';
import { withoutStop } from './common';
import type { Notice } from './status';

export const SIGN_IN = {
  heading: 'Sign in',
  name: 'Name',
  password: 'Password',
  submit: 'Sign in',
  code: 'Code',
  codeHint: 'The 6 digits from your authenticator app, or a recovery code.',
  back: 'Back',
} as const;

export const NEEDS_HTTPS = {
  heading: 'Signing in needs HTTPS',
  text: 'Without HTTPS, others could read your password on the network.',
} as const;

/** The certificate of the hub's own certificate authority. The path is relative to the dashboard. */
export const CA = {
  path: 'resources-ca.crt',
  download: 'Download the CA certificate',
  why: 'Trust it to end the browser’s warnings.',
  manual: 'Trust the certificate',
} as const;

const ADD_USER = 'resources user add NAME --role admin';

export const NO_USERS = {
  heading: 'Nobody can sign in',
  text: 'This server requires sign-in, but finds no users. Its log names the file that it reads: correct RESOURCES_USERS, restore that file, or add a user on the server:',
  command: ADD_USER,
} as const;

/**
 * The notice for a WebSocket that fails although the server responds. `problem` is its explanation.
 */
export function socketRejectedNotice(problem: string, needsCa = false): Notice {
  const summary = 'The server responds, but the WebSocket for live data cannot be opened.';
  return { health: 'bad', summary, why: asSentence(problem), next: '', needsCa, action: 'retry' };
}

/** The texts for a request that a reverse proxy has refused. Errors are worded as the server's. */
export const PROXY = {
  signIn: 'the reverse proxy asks you to sign in again, and did not pass the request on',
  newTab: 'Sign in with a new tab, and then try again here',
  tooLarge:
    'the request is too large for the reverse proxy; raise its limit (nginx: client_max_body_size)',
} as const;

export const PROXY_NOTICE: Notice = {
  health: 'bad',
  summary: 'The reverse proxy asks you to sign in.',
  next: 'Your session there has probably expired.',
  action: 'signIn',
};

export const ROLE_DESCRIPTIONS: Readonly<Record<Role, string>> = {
  viewer: 'Viewer: sees hosts, history and alerts',
  operator: 'Operator: also handles alerts, silences and thresholds',
  admin: 'Admin: also sets up notifications, checks, hosts and users',
};

export const ACCOUNT = {
  label: (name: string) => `Signed in as ${name}`,
  signOut: 'Sign out',
  everywhere: 'Sign out everywhere',
} as const;

/** Says why signing in or out failed. `status` is `undefined` if the server did not respond. */
export function failure(status: number | undefined, message: string | undefined): string {
  if (status === undefined) return 'The server cannot be reached. Try again when it is back.';
  return asSentence(message ?? `status ${status}`);
}

function asSentence(text: string): string {
  const reason = withoutStop(text);
  return `${reason.charAt(0).toUpperCase()}${reason.slice(1)}.`;
}
