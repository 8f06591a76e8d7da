/** Defines the texts for setting up the public status page. */

import * as format from '../format';
import type { Incident } from '../status-page/incidents';

export const STATUS_PAGE = {
  heading: 'Status page',
  help: 'A public page with the state and uptime of the checks, jobs and hosts that you select.',
  on: 'It is public at',
  off: 'The status page is off. It turns on when you publish its first entry.',
  private: 'It is private. Anyone with this link can open it:',
  closed: 'It is private.',
  noLink: 'It is private, and has no link yet.',
  open: 'Open',
  replaceLink: 'Replace link',
  createLink: 'Create link',
  replaceHelp: 'The current link stops working immediately, also for its feed and badges.',
  allEntries: 'All entries of this page',
  needsAdmin: 'An admin chooses what it shows.',
} as const;

export const PAGES = {
  help: 'Each page has its own entries, notes and address.',
  add: 'Add page',
  submit: 'Add',
  all: 'All pages',
  main: 'Main page',
  private: 'Private',
  off: 'Off',
  report: 'Monthly report',
  remove: 'Remove page',
  removeHelp: (title: string) =>
    `This removes “${title}” with its notes and monthly reports. Its checks and hosts stay.`,
  removeDomains: 'Its domains then show “not found”, until you give them to another page.',
  of: (action: string, title: string) => `${action}: ${title}`,
  otherNames: (title: string | undefined) =>
    `On the status port, each domain shows only its own page. A former domain of a page shows nothing. Any other host name gets ${title === undefined ? '“not found”' : `the main page, “${title}”`}, unless the URL has a page’s own path.`,
} as const;

export const OPTIONS = {
  language: 'Language',
  languageName: (code: string) =>
    new Intl.DisplayNames('en', { type: 'language' }).of(code) ?? code,
  unreviewed: 'No native speaker has reviewed this translation.',
  private: 'Private: only people with a secret link can open it',
  domainsHint:
    'Separate them with commas. Your reverse proxy must pass them to the status port (RESOURCES_STATUS_LISTEN).',
  fromNowOn: 'Earlier months keep the one that they had.',
  phrases: 'Replaced phrases',
  phrasesHint: 'One on each line, such as: all_up = Everything works',
  phraseKeys: 'List of phrases',
} as const;

export const COMBINED = {
  heading: 'Combine checks',
  help: 'One entry stands for several checks. It reads Degraded while enough of them are up, but not all.',
  search: 'Find a check',
  needed: 'How many must be up',
  count: (needed: string) => (needed === '' ? 'All' : `At least ${needed}`),
  tooFew: 'Select at least two checks.',
} as const;

export const ORDER = {
  heading: 'Change order',
  help: 'Entries without a group come first. An entry moves within its group.',
  move: (name: string, direction: string) => `Move ${name} ${direction}`,
} as const;

export const ENTRIES = {
  heading: 'Entries',
  warning:
    'Selected entries become public: anyone who can reach this server sees their name, state and uptime without signing in.',
  privateWarning:
    'Anyone with the page’s link sees the name, state and uptime of the selected entries.',
  kinds: { check: 'Check', checks: 'Checks', job: 'Job', host: 'Host' },
  name: 'Public name',
  group: 'Group',
  optional: 'Optional',
  search: 'Find a check or host',
  others: (count: number) => `${format.count(count)} more. Search to find them.`,
  noMatch: 'No other check or host matches.',
  lostEntries: (names: readonly string[]) =>
    `Saving also takes ${names.join(', ')} out of past reports and incidents.`,
  lostNotes: (count: number) =>
    `Saving also removes ${count === 1 ? '1 note' : `${count} notes`} about entries that are no longer shown.`,
  options: 'Options',
  publish: 'Publish',
  turnOff: 'Turn off',
  unchanged: 'Nothing has changed. Select what the status page should show.',
} as const;

/** The fields for the status page's title and other texts, by their settings keys. */
export const PAGE_TEXTS = {
  title: { label: 'Title', example: 'Status' },
  description: { label: 'Description', example: '' },
  time_zone: { label: 'Time zone', example: 'UTC' },
  domains: { label: 'Domains', example: '' },
  target: { label: 'Monthly uptime target, in %', example: '' },
  url: { label: 'Public URL, for the links in its feed', example: '' },
} as const;

export const LOGO = {
  label: 'Logo',
  upload: 'Upload logo…',
  replace: 'Replace logo…',
  remove: 'Remove logo',
  preview: 'Preview of the logo',
  fromFile: 'An uploaded logo replaces the one in the status page’s file.',
  tooLarge: (file: string) => `“${file}” is larger than 20 MiB. Choose a smaller image.`,
  unreadable: (file: string) =>
    `“${file}” is not a readable image. Choose a PNG, JPEG, WebP or SVG file.`,
} as const;

export const INCIDENTS = {
  heading: 'Incidents',
  help: 'Withdrawing an incident removes it and its notes from the status page and the feed. It still counts against uptime.',
  older: 'Show older incidents from the monthly reports',
  addNote: 'Add note',
  withdraw: 'Withdraw',
  restore: 'Restore',
  withdrawn: 'Withdrawn',
  unnamed: ({ from_ms }: Incident, nowMs: number) =>
    `Incident at ${format.recentTime(from_ms, nowMs)}`,
} as const;

export const NOTES = {
  heading: 'Notes',
  post: 'Post a note',
  submit: 'Post',
  editing: 'Edit note',
  edit: 'Edit…',
  remove: 'Remove',
  of: (action: string, time: string) => `${action.replace('…', '')} the note from ${time}`,
  text: 'Note',
  hint: 'It is published immediately, as plain text.',
  about: 'About',
  announcement: 'An announcement, unrelated to any incident',
  noIncidents: (message: string) => `The incidents could not be loaded. ${message}`,
  incident: ({ about, from_ms, until_ms }: Incident, nowMs: number) =>
    `${about.join(', ')}: ${until_ms === undefined ? 'down since' : 'was down at'} ${format.recentTime(from_ms, nowMs)}`,
  /** A time without an offset is in the zone of the status page, and stays as it is written. */
  time: (at: string) =>
    /(Z|[+-]\d\d:\d\d)$/i.test(at) ? format.localTime(Date.parse(at)) : at.replace('T', ' '),
} as const;

export const BADGE = {
  copy: 'Copy badge',
  copied: 'The badge is copied as Markdown.',
  copiedSecret: 'The badge is copied as Markdown. It contains the page’s secret link.',
  refused: 'The browser did not allow copying.',
} as const;
