/** The words with which checks are added and changed. */

import type { Kind } from '../checks/draft';

export const KIND_WORDS: Readonly<Record<Kind, { word: string; example: string; hint: string }>> = {
  http: {
    word: 'HTTP',
    example: 'https://shop.example.com/health',
    hint: 'Up while it answers with a good status. Without http:// it uses HTTPS.',
  },
  tls: {
    word: 'TLS',
    example: 'mail.example.com:993',
    hint: 'Up while the port has a valid certificate.',
  },
  tcp: {
    word: 'TCP',
    example: 'db.example.com:5432',
    hint: 'Up while the port accepts a connection.',
  },
  ping: { word: 'Ping', example: 'router.example.com', hint: 'Up while it replies to a ping.' },
  dns: {
    word: 'DNS',
    example: 'ns.example.com/shop.example.com',
    hint: 'The server, a slash, and the name to ask for.',
  },
};

export const CHECK_FORM = {
  add: 'Add a check',
  submit: 'Add check',
  edit: (name: string) => `Edit ${name}`,
  address: 'Address',
  hiddenAddress: 'A part of it is stored as a secret. Leave this empty to keep it.',
  kind: 'Kind',
  name: 'Name',
  nameHint: 'Optional. By default it comes from the address.',
  every: 'Check every',
  timeout: 'Give up after',
  status: 'Good statuses',
  method: 'Method',
  contains: 'The answer must contain',
  user: 'User',
  password: 'Password',
  headers: 'Headers',
  headersHint: 'One on each line.',
  body: 'Body to send',
  send: 'Text to send first',
  sendHint: 'Write a line end as \\r\\n.',
  type: 'Type of record',
  answers: 'Expected records',
  answersHint: 'One on each line. Without any, each record is good.',
  secretPath: 'The path is a secret',
  verify: 'Verify the certificate',
} as const;

export const MISTAKES = {
  noAddress: 'Enter the address to check.',
  header: (line: number) => `Header ${line} has no name of its own. Write each as Name: value.`,
  name: 'Write 1 to 64 letters, digits, “_”, “-” and “.”, such as shop-api.',
  taken: (name: string) => `The hub has a check called ${name}. Choose another name.`,
} as const;

export const FIRST_CHECK = {
  heading: 'Add your first check',
  text: 'The hub calls the address from now on, and raises an alert when it fails.',
  other: 'Check from a file, or from another place',
  withoutResult: 'Show the checks that are paused or have no result',
} as const;

export const HUB_CHECKS = {
  heading: 'Checks',
  text: 'The hub calls these addresses, and raises an alert when one fails.',
  none: 'The hub has no check yet.',
  other: 'Check from another place',
  paused: 'Paused',
  waiting: 'No result yet',
  edit: 'Edit…',
  pause: 'Pause',
  resume: 'Resume',
  remove: 'Remove',
  of: (action: string, name: string) => `${action.replace('…', '')} ${name}`,
  isPaused: 'This check is paused on the hub.',
  isWaiting: 'Waiting for the first result…',
} as const;
