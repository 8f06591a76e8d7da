/** Defines the texts for adding and editing checks. */

export const CHECK_FORM = {
  add: 'Add check',
  edit: (name: string) => `Edit ${name}`,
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
  pause: 'Pause',
  resume: 'Resume',
  remove: 'Remove',
} as const;

export const HUB_CHECKS = {
  heading: 'Checks',
  text: 'The hub’s own checks and jobs. Checks that run on other hosts are set in their checks files.',
  none: 'The hub has no checks or jobs yet.',
  waiting: 'No result yet',
  isPaused: 'This check is paused on the hub.',
  isWaiting: 'Waiting for the first result…',
} as const;
