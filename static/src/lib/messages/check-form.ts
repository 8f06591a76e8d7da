/** Defines the texts for adding and editing checks. */

import * as format from '../format';

export const CHECK_FORM = {
  add: 'Add check',
  edit: (name: string) => `Edit ${name}`,
  copy: (name: string) => `Duplicate ${name}`,
  copyName: (name: string) => `${name} (copy)`,
  secretsAgain: (labels: readonly string[]) =>
    `Secrets are not copied. Enter these again: ${labels.join(', ')}.`,
  secretAgain: 'Enter this again, or save once more to go without it',
  address: 'Address',
  hiddenAddress: 'Part of the address is stored as a secret. Leave this empty to keep it.',
  kind: 'Type',
  display_name: 'Name',
  group: 'Group',
  joins: 'Another location runs a check with this name. The hub will be added as another location.',
  optional: 'Optional',
  options: 'Options',
  request: 'Request and connection',
  secretPath: 'The path is a secret',
  none: 'None',
} as const;

export const CHECK_TEST = {
  test: 'Test',
  running: 'Testing from the hub…',
  responds: (scheme: string) => `The server responds to ${scheme}://.`,
  use: (scheme: string) => `Use ${scheme}://`,
  question: 'The test did not pass, so this check will raise an alert. Save it anyway?',
  saveAnyway: 'Save anyway',
} as const;

export const CONDITIONS = {
  add: 'Add JSON condition',
  one: (number: number) => `JSON condition ${number}`,
  path: 'JSON field',
  operator: 'Condition',
  value: 'Value',
  remove: 'Remove',
} as const;

export const OPERATORS: Readonly<Record<string, string>> = {
  equals: 'equals',
  not: 'is not',
  one_of: 'is one of',
  above: 'is above',
  at_least: 'is at least',
  below: 'is below',
  at_most: 'is at most',
  exists: 'is present',
  absent: 'is absent',
  'length.equals': 'has length',
  'length.above': 'is longer than',
  'length.below': 'is shorter than',
  'length.at_least': 'has length at least',
  'length.at_most': 'has length at most',
  matches: 'matches regex',
};

export const DRAFT_ERRORS = {
  noAddress: 'Enter the address to check.',
  header: (line: number) => `Header ${line} needs a unique name. Use the format Name: value.`,
} as const;

export const CHECK_ACTIONS = {
  silence: 'Silence…',
  maintenance: 'Plan maintenance…',
  edit: 'Edit…',
  duplicate: 'Duplicate…',
  pause: 'Pause',
  resume: 'Resume',
  remove: 'Remove',
} as const;

export const HUB_CHECKS = {
  isPaused: 'This check is paused on the hub.',
  isWaiting: 'Waiting for the first result…',
} as const;

export const SELECTION = {
  label: 'Selected checks',
  select: (name: string) => `Select ${name}`,
  selectGroup: (name: string) => `Select all in ${name}`,
  selectAll: 'Select all',
  count: (count: number) => `${format.count(count)} selected`,
  fixed: (count: number) =>
    `${format.count(count)} ${count === 1 ? 'is' : 'are'} defined in a file, and can only be silenced.`,
  more: 'More actions for the selected checks',
  edit: 'Set group or interval…',
  heading: (count: number) => `Edit ${format.count(count)} selected`,
  clear: 'Clear the selection',
  mixed: 'Unchanged',
  noGroup: 'Take them out of their groups',
  renames: (group: string) =>
    `This renames the group ${group}, also in the channels that apply to it. Its silences, and routes in the rules file, keep the old name and no longer apply.`,
  leave: (groups: readonly string[]) =>
    `Channels and silences of ${groups.join(', ')} will no longer apply to these checks.`,
  everyExample: 'For example 30s or 5m.',
  everyHint: 'Jobs and domains keep their schedules.',
  unchanged: 'Enter a group or an interval',
} as const;
