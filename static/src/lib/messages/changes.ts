/** Defines the texts of the change log, the settings files and the first steps. */

import type { SettingsPart } from '../generated';

export const PART_NAMES: Readonly<Record<SettingsPart, string>> = {
  rules: 'Thresholds, notifications and jobs',
  levels: 'Usage levels',
  checks: 'Checks',
  hosts: 'Labels and notes',
  status: 'Status page',
};

export const CHANGES = {
  text: 'Who changed what, and when. Edits to your own configuration files are not listed.',
  none: 'Nothing has been changed yet.',
  onlySettings: 'Undo restores only these settings:',
  sideEffects: 'Settings that followed the rename',
  more: 'Show older changes',
} as const;

export const FILES = {
  heading: 'Settings files',
  text: 'The dashboard stores its settings in these files, and never changes your own. Secrets are not shown.',
  empty: 'Empty',
  own: 'is merged with',
  download: 'Download',
} as const;

export const STEPS = {
  heading: 'First steps',
  notified: 'Get notified',
  heartbeat: 'Set up a heartbeat',
  host: 'Add a host',
  user: 'Add a user',
  done: 'done',
  hide: 'Hide the first steps',
} as const;
