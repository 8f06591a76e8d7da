/** Defines the texts about users, access links, API tokens and the first admin. */

import { count, localTime } from '../format';
import type { FirstAdminState, Person, Role } from '../generated';

export const ROLE_NAMES: Readonly<Record<Role, string>> = {
  viewer: 'Viewer',
  operator: 'Operator',
  admin: 'Admin',
};

export const GROUPS = {
  user: { heading: 'Users', add: 'Add user', help: 'Who can sign in, and what they may do.' },
  link: {
    heading: 'Read-only links',
    add: 'Create link',
    help: 'A link shows everything without a password: all hosts, processes, checks and alerts. It suits a wall display.',
  },
  token: {
    heading: 'API tokens',
    add: 'Create token',
    help: 'A token lets a program use the API.',
  },
} as const;

export const NEW = {
  name: 'Name',
  password: 'Password',
  passwordHint: 'At least 8 characters.',
  role: 'Role',
  until: 'Valid until',
  untilHint: {
    link: 'The link is also revoked if your account is removed.',
    token:
      'Leave this empty for a token that never expires. Its role can never be higher than yours, and it is revoked if your account is removed.',
  },
  once: 'Copy it now: it is shown only once.',
  page: 'For the whole dashboard',
  wall: 'For a wall display',
  header: 'Send it in the header "Authorization: Bearer TOKEN".',
  made: (kind: string, name: string) => `Created the ${kind} ${name}`,
} as const;

export const ROW = {
  roleOf: (name: string) => `Role of ${name}`,
  menu: (name: string) => `Actions for ${name}`,
  saveRole: 'Save role',
  password: 'Set password',
  signOut: 'Sign out everywhere',
  reset: 'Reset 2FA',
  remove: 'Remove',
  revoke: 'Revoke',
} as const;

export const CONFIRM = {
  password: (name: string) => `Set a password for ${name}`,
  newPassword: 'New password',
  passwordHint: (name: string) => `At least 8 characters. ${name} will be signed out everywhere.`,
  reset: (name: string) => `Reset two-factor authentication for ${name}?`,
  resetText: (name: string) =>
    `${name} is signed out everywhere, and then signs in with the password alone.`,
  remove: ({ name, kind }: Person) =>
    kind === 'link' || kind === 'token' ? `Revoke the ${kind} ${name}?` : `Remove ${name}?`,
  removeText: {
    user: 'The user is signed out immediately. You can undo this for 7 days.',
    sso: 'The user is signed out immediately, and can sign in again while the provider allows it.',
    link: 'Everybody who uses it is signed out immediately. This cannot be undone.',
    token: 'Programs that use it are refused immediately. This cannot be undone.',
  },
  made: (name: string, names: readonly string[]) =>
    `The links and tokens that ${name} created are also revoked: ${names.join(', ')}. Undo does not restore them.`,
  keep: 'Keep them, and transfer them to me',
} as const;

/** The line below the name of an account. */
export function facts(account: Person, isCurrentUser: boolean, nowMs: number): string {
  const { kind, role, browsers, ends_ms: endsMs, made_by: maker } = account;
  const end = (timeMs: number) => `${timeMs <= nowMs ? 'expired' : 'expires'} ${localTime(timeMs)}`;
  return [
    isCurrentUser && 'you',
    kind === 'token' && role,
    kind === 'sso' && `${role} via single sign-on groups`,
    account.has_second_factor && '2FA on',
    browsers > 0 && `signed in on ${count(browsers)} ${browsers === 1 ? 'browser' : 'browsers'}`,
    endsMs === undefined ? kind === 'token' && 'never expires' : end(endsMs),
    maker !== undefined && `created by ${maker}`,
  ]
    .filter((fact) => fact !== false)
    .join(' · ');
}

export const OWN_PASSWORD = {
  heading: 'Password',
  old: 'Current password',
  new: 'New password',
  repeated: 'Confirm new password',
  hint: 'At least 8 characters. You will be signed out in other browsers.',
  differs: 'The passwords do not match. Enter the new password again.',
  submit: 'Change password',
  changed: 'Your password has been changed.',
  elsewhere: 'You sign in with single sign-on. Change your password at your identity provider.',
} as const;

export const FIRST_ADMIN = {
  heading: 'Create the first admin',
  about: 'The setup code proves that you run this server. After this, everybody has to sign in.',
  code: 'Setup code',
  where: 'The server logs a new code each time it starts. Run this on the hub, and use the latest:',
  terminal: 'The server prints a new code in its terminal or log each time it starts.',
  repeated: 'Confirm password',
  submit: 'Create and sign in',
  andContinue: 'Create and continue',
  beforeChange: 'This hub has no user yet, and this change needs one.',
  beforeDashboard: 'This hub has no user yet, and you need one to see its dashboard.',
} as const;

const ADD_USER = 'resources user add NAME --role admin';

interface Obstacle {
  readonly text: string;
  readonly command?: string;
}

/** Why the form for the first admin is not shown. */
export const OBSTACLES: Readonly<Record<Exclude<FirstAdminState, 'possible'>, Obstacle>> = {
  needs_https: {
    text: 'Without HTTPS, others could read your password on the network. Set up HTTPS.',
  },
  has_user: { text: 'This server already has a user. Reload the page to sign in.' },
  no_file: {
    text: 'This server has no users file. Start it with a history file. Users and settings are stored in the same directory:',
    command: 'resources up --history history.sqlite',
  },
  locked: { text: 'Editing is locked on this hub. Add the admin there:', command: ADD_USER },
  users_lost: {
    text: 'This server used to have users, so it does not print a setup code. Its log says what to do. To add an admin, run this on the server:',
    command: ADD_USER,
  },
};
