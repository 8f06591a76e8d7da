/** The words of the settings, and of all their forms. */

import type { RequestError } from '../request';

export const SECTIONS = {
  notifications: 'Notifications',
  limits: 'Limits',
  machines: 'Machines',
  checks: 'Checks',
  status: 'Status page',
  people: 'People',
  account: 'Account',
  changes: 'Changes',
  files: 'Files',
} as const;

export const SETTINGS = {
  warning: (text: string) => `Warning: ${text}.`,
  sections: 'Sections of the settings',
  loading: 'Loading…',
  notLoaded: 'This section could not be loaded. Reload the page.',
  locked: 'Editing is locked on this hub. Its files are changed on the hub itself.',
  away: (service: string) =>
    `${service} does not run beside this page, so changes cannot be saved here. A form gives you the text for its file.`,
  firstAdmin: 'Notifications, checks and machines need an admin.',
  makeAdmin: 'Create the first admin',
} as const;

export const FORM = {
  save: 'Save',
  cancel: 'Cancel',
  close: 'Close',
  more: 'More',
  copy: 'Add this to its file, in place of what that has for the same keys. Lines before the first [ belong at the top:',
  stored: 'Stored. Leave this empty to keep it.',
  forget: 'Remove it',
} as const;

export const SAVED = {
  text: ([warning]: readonly string[]) =>
    warning === undefined ? 'Saved and in force.' : `Saved. ${SETTINGS.warning(warning)}`,
  undo: 'Undo',
  undone: 'Undone.',
} as const;

export const SOURCES = {
  page: 'set on this page',
  file: 'from the file',
  default: 'default',
} as const;

/** Why a request failed, as a sentence. */
export function failure({ status, sentence }: RequestError): string {
  if (sentence === undefined) {
    return status === undefined
      ? 'The server did not answer. Look whether it was done before you try again.'
      : `The server answered with status ${status}.`;
  }
  // The name of a program or key stays as it is.
  const begun = sentence.replace(/^[a-z](?=[a-z]*[ ,:;])/, (letter) => letter.toUpperCase());
  return /[.?]$/.test(begun) ? begun : `${begun}.`;
}
