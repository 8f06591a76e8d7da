/** Defines the texts of the Settings view, and those that all its forms share. */

import type { RequestError } from '../request';

export const SECTIONS = {
  notifications: 'Notifications',
  limits: 'Thresholds',
  machines: 'Hosts',
  status: 'Status page',
  people: 'Users',
  account: 'Account',
  changes: 'Change log',
  files: 'Files',
} as const;

export const SETTINGS = {
  heading: 'Settings',
  manual: 'Learn more',
  warning: (text: string) => `Warning: ${text}.`,
  sections: 'Settings sections',
  loading: 'Loading…',
  notLoaded: 'This section could not be loaded. Reload the page.',
  locked: 'Editing is locked on this hub. Edit its configuration files instead.',
  temporary:
    'This hub forgets its settings and history when it stops. To keep them, start it with --history FILE.',
  away: (service: string) =>
    `${service} is not running on this server, so changes cannot be saved here. Each form shows the text to add to its configuration file instead.`,
  firstAdmin: 'Only an admin can set up notifications, checks and hosts.',
  continues: 'Create one to continue.',
  makeAdmin: 'Create the first admin',
} as const;

export const FORM = {
  save: 'Save',
  cancel: 'Cancel',
  close: 'Close',
  unsaved: 'Discard your changes?',
  keep: 'Keep editing',
  discard: 'Discard',
  more: 'More options',
  copy: 'Add this to the configuration file, replacing any entries with the same keys. Lines before the first [ belong at the top of the file:',
  stored: 'Saved. Leave this empty to keep it.',
  forget: 'Remove saved value',
} as const;

export const SAVED = {
  text: ([warning]: readonly string[]) =>
    warning === undefined ? 'Saved.' : `Saved. ${SETTINGS.warning(warning)}`,
  undo: 'Undo',
  undone: 'Undone.',
} as const;

export const SOURCES = {
  page: 'custom',
  file: 'from a file',
  named: (path: string) => `from ${path.split('/').pop() ?? ''}`,
  default: 'default',
} as const;

/**
 * Rewords a server's message, which is written for a settings file, for a form. `own` is the key of
 * the field that shows the message.
 */
export function forForm(
  message: string,
  fields: Iterable<readonly [key: string, label: string]>,
  own = '',
): string {
  const labels = new Map(fields);
  const named = (text: string, key: string) => (labels.has(key) ? `“${labels.get(key)}”` : text);
  // A key stands in backticks, has an underscore, or is named as changed. Typed text is in quotes.
  const keys = /"[^"]*"|`(\w+)`|\b(\w+_\w+|\w+(?= changed$))\b/g;
  return message
    .replace(/^(`\w+`: )+/, (prefix) => (own === '' ? prefix : ''))
    .replace(`\`${own}\` `, 'this field ')
    .replace(/; add (\w+) = "[^"]*"$/, (text, key: string) =>
      labels.has(key) ? `; fill in ${named(key, key)}` : text,
    )
    .replace(keys, (text, quoted?: string, bare?: string) => named(text, quoted ?? bare ?? ''))
    .replace(/(^|; )write /g, '$1enter ');
}

/** Why a request failed, as a sentence. */
export function failure({
  status,
  serverMessage,
}: Pick<RequestError, 'status' | 'serverMessage'>): string {
  if (serverMessage === undefined) {
    return status === undefined
      ? 'The server cannot be reached. If you were saving a change, check whether it was applied before you try again.'
      : `Unexpected response from the server (status ${status}).`;
  }
  // Capitalise only a plain word, not the name of a program or key.
  const begun = serverMessage.replace(/^[a-z](?=[a-z]*[ ,:;])/, (letter) => letter.toUpperCase());
  return /[.?]$/.test(begun) ? begun : `${begun}.`;
}
