/** What the page says about users, links, tokens and the first admin. */

import { count, localTime } from '../format';
import type { FirstAdminState } from '../generated/FirstAdminState';
import type { Person } from '../generated/Person';
import type { Role } from '../generated/Role';

export const ROLE_NAMES: Readonly<Record<Role, string>> = {
  viewer: 'Viewer',
  operator: 'Operator',
  admin: 'Admin',
};

export const GROUPS = {
  user: { heading: 'Users', add: 'Add a user', about: '' },
  link: {
    heading: 'Links',
    add: 'Make a link',
    about: 'A link shows the page without a password, for a wall display or a customer.',
  },
  token: { heading: 'Tokens', add: 'Make a token', about: 'A token lets a program use the API.' },
} as const;

export const NEW = {
  name: 'Name',
  password: 'Password',
  passwordHint: 'At least 8 characters.',
  until: 'Last day',
  untilHint: 'Leave this empty for a token without an end.',
  add: (role: Role) => `Add as ${role}`,
  make: (role: Role) => `Make as ${role}`,
  makeLink: 'Make the link',
  maker: {
    link: 'It ends early if your account is removed.',
    token: 'It never has a higher role than you, and ends if your account is removed.',
  },
  once: 'Copy it now: it is shown only once.',
  page: 'For the whole page',
  wall: 'For a wall display',
  header: 'A program sends it in the header "Authorization: Bearer TOKEN".',
  made: (kind: string, name: string) => `The ${kind} ${name}`,
} as const;

export const ROW = {
  roleOf: (name: string) => `Role of ${name}`,
  saveRole: 'Save role',
  password: 'Set password',
  signOut: 'Sign out',
  reset: 'Reset second factor',
  remove: 'Remove',
  end: 'End',
} as const;

export const CONFIRM = {
  password: (name: string) => `Set a password for ${name}`,
  newPassword: 'New password',
  passwordHint: (name: string) => `At least 8 characters. ${name} is then signed out everywhere.`,
  reset: (name: string) => `Reset the second factor of ${name}?`,
  resetText: (name: string) =>
    `${name} is signed out everywhere, and then signs in with the password alone.`,
  remove: ({ name, kind }: Person) =>
    kind === 'link' || kind === 'token' ? `End the ${kind} ${name}?` : `Remove ${name}?`,
  removeText: {
    user: 'The user is signed out at once. You can undo this for 7 days.',
    sso: 'The user is signed out at once, and can sign in again while the provider allows it.',
    link: 'Everybody who uses it is signed out at once. This cannot be undone.',
    token: 'Programs that use it are refused at once. This cannot be undone.',
  },
  made: (name: string, names: readonly string[]) =>
    `These links and tokens end, too, as ${name} made them: ${names.join(', ')}. Undo does not bring them back.`,
  keep: 'Keep them working, as mine',
} as const;

/** The line below the name of an account. */
export function facts(person: Person, isOwn: boolean, nowMs: number): string {
  const { kind, role, browsers, ends_ms: endsMs, made_by: maker } = person;
  const end = (timeMs: number) => `${timeMs <= nowMs ? 'ended' : 'until'} ${localTime(timeMs)}`;
  return [
    isOwn && 'you',
    kind === 'token' && role,
    kind === 'sso' && `${role} by the groups at the provider`,
    person.has_second_factor && 'second factor',
    browsers > 0 && `signed in with ${count(browsers)} ${browsers === 1 ? 'browser' : 'browsers'}`,
    endsMs === undefined ? kind === 'token' && 'no end' : end(endsMs),
    maker !== undefined && `made by ${maker}`,
  ]
    .filter((fact) => fact !== false)
    .join(' · ');
}

export const OWN_PASSWORD = {
  heading: 'Your password',
  old: 'Current password',
  new: 'New password',
  repeated: 'Repeat the new password',
  hint: 'At least 8 characters. Your other browsers are then signed out.',
  differs: 'The passwords differ. Type the new one again.',
  submit: 'Change password',
  changed: 'Your password is changed.',
  elsewhere: 'You sign in with your company’s account. Change its password there.',
} as const;

export const FIRST_ADMIN = {
  heading: 'Create the first admin',
  about: 'The code shows that you run this server. From then on everybody has to sign in.',
  code: 'Code',
  where: 'The server prints a new code at each start. Take the last one:',
  places: [
    ['With the package', 'sudo journalctl -u resources-web | grep "first admin"'],
    ['With Docker Compose', 'docker compose logs resources-web | grep "first admin"'],
  ],
  terminal: 'With "resources up" it is in that terminal.',
  repeated: 'Repeat it',
  submit: 'Create and sign in',
} as const;

const ADD_USER = 'resources user add NAME --role admin';

interface Obstacle {
  readonly text: string;
  readonly command?: string;
}

/** Why the form for the first admin is not shown. */
export const OBSTACLES: Readonly<Record<Exclude<FirstAdminState, 'possible'>, Obstacle>> = {
  needs_https: {
    text: 'Others could read a password on its way to this server. Open the page on the server itself, or set up HTTPS. With the package, this command does that and adds the admin:',
    command: 'sudo resources setup',
  },
  has_user: { text: 'This server has a user now. Reload the page to sign in.' },
  no_file: {
    text: 'This server has no file for users. Start it again with one:',
    command: 'resources up --users users.sqlite',
  },
  locked: { text: 'Editing is locked on this hub. Add the admin there:', command: ADD_USER },
  users_lost: {
    text: 'This server had users, so it prints no code. Its log says what to do. To add an admin, run this on the server:',
    command: ADD_USER,
  },
};
