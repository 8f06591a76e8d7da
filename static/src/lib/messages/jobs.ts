/** Defines the texts of jobs: their form, their ping URL and their runs. */

import * as format from '../format';
import type { CheckJob, RunOutcome } from '../generated';
import { moment } from './alerts';

export const JOB_FORM = {
  add: 'Add job',
  text: 'A job, such as a backup, calls a URL after each run. You are alerted when it fails or is late.',
  nameExample: 'Nightly backup',
  noName: 'Enter a name for the job.',
  schedule: 'Schedule',
  every: 'Interval',
  everyHint: 'The time from one run to the next.',
  cron: 'Cron expression',
  examples: 'Examples',
  zone: 'Time zone',
  grace: 'Grace time',
  timeout: { label: 'Timeout', hint: 'How long a run may take after it reports its start.' },
  graceDefault: { every: '10% of the interval, at most 2 h', cron: '1 h' },
  graceHint: 'How late a ping may be. Allow for how long the job runs.',
  nextRuns: 'Next runs',
  postOnly: 'Accept only POST (curl -X POST), so that link previews cannot send a ping',
} as const;

export const EXAMPLES = {
  every: { '5m': '5 minutes', '1h': 'Hourly', '24h': 'Daily', '7d': 'Weekly' },
  cron: {
    '0 3 * * *': 'Daily at 03:00',
    '0 18 * * MON-FRI': 'Weekdays at 18:00',
    '*/5 8-17 * * *': 'Every 5 minutes, 08:00–18:00',
    '0 3 * * SAT#1': 'First Saturday',
  },
} as const;

/** `Sat, 2 Jan 2027, 03:00` in `timeZone`, or in UTC if this browser does not know that zone. */
export function timeIn(timeZone: string, atMs: number): string {
  const day = { weekday: 'short', day: 'numeric', month: 'short', year: 'numeric' } as const;
  const options = { ...day, ...format.CLOCK, timeZone } as const;
  try {
    return new Date(atMs).toLocaleString(undefined, options);
  } catch {
    return format.utcTime(atMs);
  }
}

export const PING_URL = {
  heading: (title: string) => `Ping URL of ${title}`,
  once: 'Copy the URL now. It is a secret, and cannot be shown again.',
  cron: 'Append this to the job’s crontab line. It reports the exit status.',
  url: 'Or call the URL after each successful run. Add /start when a run begins, and /fail when it fails.',
  loopback: (host: string) =>
    `Other hosts cannot reach ${host}. For a job on another host, replace it with the hub’s address.`,
  ownCertificate:
    'If curl rejects the hub’s self-signed certificate, use http:// instead. The ping is then not encrypted.',
  waiting: 'Waiting for the first ping…',
  arrived: 'The first ping has arrived',
  done: 'Done',
} as const;

export const REPLACE_URL = {
  action: 'Replace URL…',
  heading: (title: string) => `Replace the URL of ${title}`,
  text: 'The current URL stops working immediately, so update the job before its next run. Its runs and uptime are kept.',
  submit: 'Replace URL',
} as const;

export const JOB_PAGE = {
  gone: 'There is no job with this name.',
  isPaused: 'This job is paused. Its runs are recorded, but raise no alert.',
} as const;

/** `Job, every 24 h, grace time 1 h` */
export const scheduleOf = ({ schedule }: CheckJob): string => `Job, ${schedule}`;

const ago = (atMs: number, nowMs: number) => `${format.age(nowMs - atMs)} ago`;

/** `running for 2 min`, `last ping 3 h ago` */
export function activity({ running_since_ms, pinged_ms }: CheckJob, nowMs: number): string {
  if (running_since_ms !== undefined) return `running for ${format.age(nowMs - running_since_ms)}`;
  return pinged_ms === undefined ? 'no ping yet' : `last ping ${ago(pinged_ms, nowMs)}`;
}

/** The facts about a job, as pairs of heading and value. A value that does not apply is empty. */
export const jobFacts = ({ next_ms, running_since_ms, pinged_ms }: CheckJob, nowMs: number) => [
  ['Running for', running_since_ms === undefined ? '' : format.age(nowMs - running_since_ms)],
  ['Last ping', pinged_ms === undefined ? 'None yet' : ago(pinged_ms, nowMs)],
  [
    (next_ms ?? nowMs) < nowMs ? 'Due since' : 'Next run',
    next_ms === undefined ? '' : moment(next_ms, nowMs),
  ],
];

export const OUTCOME_NAMES: Readonly<Record<RunOutcome, string>> = {
  running: 'Running',
  success: 'Succeeded',
  failure: 'Failed',
  unfinished: 'Unfinished',
  missed: 'Missed',
  unknown: 'Unknown',
  log: 'Log',
};

export const RUNS = {
  heading: 'Last runs',
  none: 'No runs yet.',
  outcome: 'Outcome',
  time: 'Time',
  duration: 'Duration',
  exitStatus: 'Exit status',
  output: 'Output',
  outputAt: (atMs: number) => `Output of ${format.localTime(atMs)}`,
  notReceived: 'The hub could not receive pings at this time.',
  showAll: (count: number) => `Show all ${count}`,
} as const;
