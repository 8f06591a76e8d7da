/** Kinds of alerts, and the hosts of those that are about no machine. */

import type { AlertEntry, AlertKind } from '../generated';

export const KINDS = [
  'level',
  'filling',
  'unusual',
  'failed',
  'missing',
  'silent',
  'flapping',
  'stopped',
  'restarted',
  'clock',
  'pipeline',
] as const satisfies readonly AlertKind[];

/** `['disk', '/var']` of `disk:/var`, `['cpu', '']` of `cpu`. */
export function partsOf(resource: string): [family: string, part: string] {
  const colon = resource.indexOf(':');
  return colon < 0 ? [resource, ''] : [resource.slice(0, colon), resource.slice(colon + 1)];
}

/** The host of alerts about the way from trackers to the server. */
export const PIPELINE_HOST = 'resources.pipeline';

/** The host of alerts about checks and their certificates. */
export const CHECKS_HOST = 'resources.checks';

export const isRealHost = (host: string): boolean => host !== PIPELINE_HOST && host !== CHECKS_HOST;

/** The kind of the list of a place, and the family of the resource of a check that is down. */
export const CHECK = 'check';

/** A job is the check with this before its name. */
export const JOB = 'job:';

/** The name of the job, if `check` is one. */
export const jobOf = (check: string): string | undefined =>
  check.startsWith(JOB) ? check.slice(JOB.length) : undefined;

/** The family of the resource of the alert about the certificate of a check. */
export const CERTIFICATE = 'certificate';

/** The resource of the `failed` alert of a place whose checks all fail. */
export const CUT_OFF = 'cut-off';

/** The name of the check that an alert or a silence is about. */
export function checkOf({
  host,
  resource,
}: Pick<AlertEntry, 'host' | 'resource'>): string | undefined {
  const [, name] = partsOf(resource ?? '');
  return host === CHECKS_HOST && name !== '' ? name : undefined;
}

/** The resource of the `failed` alert of a host whose name two machines use. */
export const SHARED_NAME = 'host-name';

/** The resource of the `failed` alert about the hub's own disk. */
export const HUB_DISK = 'hub-disk';

/** The `resource` of the alert about the hub's own certificates. */
export const HUB_CERTIFICATE = 'hub-certificate';

/** The resource of the `failed` alert while no web server receives the pings of jobs. */
export const HUB_PINGS = 'hub-pings';

/** The family of the resource of the `failed` alert about a notification target. */
export const NOTIFICATION = 'notification';

/** The family of the resource of the `failed` alert about a list that is unknown. */
export const LIST = 'list';
