/** The words of the log of changes, of the files, and of the first steps. */

import type { SettingsPart } from '../generated/SettingsPart';

export const PART_WORDS: Readonly<Record<SettingsPart, string>> = {
  rules: 'Limits and notifications',
  levels: 'Levels',
  checks: 'Checks',
  hosts: 'Labels and notes',
  status: 'Status page',
};

/** What visitors call the first keys of the rules. */
const RULES: Readonly<Record<string, string>> = {
  reaction: 'Notification',
  route: 'What notifications get',
  default: 'Rules of all hosts',
  group: 'Rules of groups',
  host: 'Rules of a host',
};

export const CHANGES = {
  text: 'Who changed what, and when. Changes of your own files are not listed.',
  none: 'Nothing was changed yet.',
  more: 'Show older changes',
  secret: '(secret)',
  path(part: SettingsPart, [first = '', ...rest]: readonly string[]): string {
    const word = part === 'rules' ? RULES[first] : undefined;
    return [...(word === undefined ? [PART_WORDS[part], first] : [word]), ...rest].join(' › ');
  },
  added: (path: string, value: string) => `${path}: added ${value}`,
  removed: (path: string, value: string) => `${path}: removed ${value}`,
  changed: (path: string, before: string, after: string) => `${path}: ${before} → ${after}`,
  savedAgain: (path: string) => `${path}: saved again, perhaps with a new secret`,
} as const;

export const FILES = {
  text: 'What you set on this page is stored in files of the same format as your own, which the page never changes. Secrets are left out here.',
  manual: 'Settings in the manual',
  empty: 'Nothing is set on this page.',
  own: (file: string) => `is joined with ${file}.`,
  download: 'Download',
} as const;

export const STEPS = {
  heading: 'First steps',
  notified: 'Get notified',
  machine: 'Add a machine',
  user: 'Add a user',
  done: 'done',
  hide: 'Hide the first steps',
} as const;
