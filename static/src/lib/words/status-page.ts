/** The words with which the public status page is set up. */

import * as format from '../format';
import type { Incident } from '../status-page/incidents';

export const STATUS_PAGE = {
  heading: 'Status page',
  on: 'The status page is public at',
  off: 'The status page is off. It turns on with its first entry.',
  needsAdmin: 'An admin chooses what it shows.',
  manual: 'Give the status page an address of its own',
} as const;

export const ENTRIES = {
  heading: 'What it shows',
  warning:
    'What you tick becomes public. Everybody who reaches this server sees its name, state and uptime, without signing in.',
  kinds: { check: 'Check', host: 'Machine' },
  name: 'Public name',
  group: 'Group',
  optional: 'Optional',
  search: 'Find a check or machine',
  others: (count: number) => `${format.count(count)} more. Search to find them.`,
  noMatch: 'No other check or machine matches.',
  lostNotes: (count: number) =>
    `Saving also removes ${count === 1 ? '1 note' : `${count} notes`} about what is no longer shown.`,
  publish: 'Publish',
  turnOff: 'Turn off',
  unchanged: 'Nothing has changed. Tick what the status page should show.',
} as const;

/** The fields under "More", by their keys. */
export const PAGE_TEXTS = {
  title: { label: 'Title', example: 'Status' },
  description: { label: 'Text below the title', example: '' },
  time_zone: { label: 'Time zone', example: 'UTC' },
  url: { label: 'Public address, for the links in its feed', example: '' },
} as const;

export const NOTES = {
  heading: 'Notes',
  post: 'Post a note',
  submit: 'Post',
  editing: 'Correct the note',
  edit: 'Edit…',
  remove: 'Remove',
  of: (action: string, time: string) => `${action.replace('…', '')} the note of ${time}`,
  text: 'Note',
  hint: 'It is public at once, as plain text.',
  about: 'About',
  announcement: 'No incident: an announcement',
  noIncidents: (sentence: string) => `The incidents could not be loaded. ${sentence}`,
  incident: ({ about, from_ms, until_ms }: Incident, nowMs: number) =>
    `${about.join(', ')}: ${until_ms === undefined ? 'down since' : 'was down at'} ${format.recentTime(from_ms, nowMs)}`,
  /** A time without an offset is in the zone of the status page, and stays as it is written. */
  time: (at: string) =>
    /(Z|[+-]\d\d:\d\d)$/i.test(at) ? format.localTime(Date.parse(at)) : at.replace('T', ' '),
} as const;
