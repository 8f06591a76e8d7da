/**
 * Defines the kinds of alerts, and the pseudo-hosts and special resources that alerts can name. A
 * resource's family is the part before its first colon.
 */

import type { AlertEntry, AlertKind } from '../generated';
import { GROUP_RESOURCE } from '../generated/constants';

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

/** Splits a resource: `['disk', '/var']` for `disk:/var`, `['cpu', '']` for `cpu`. */
export function partsOf(resource: string): [family: string, part: string] {
  const colon = resource.indexOf(':');
  return colon < 0 ? [resource, ''] : [resource.slice(0, colon), resource.slice(colon + 1)];
}

/** The pseudo-host of alerts about the hub, and the pipeline from trackers to the server. */
export const PIPELINE_HOST = 'resources.pipeline';

/** The pseudo-host of alerts about checks and their certificates. */
export const CHECKS_HOST = 'resources.checks';

export const isRealHost = (host: string): boolean => host !== PIPELINE_HOST && host !== CHECKS_HOST;

/**
 * A location (a host that runs checks) reports its results as a list of this kind. It is also the
 * resource family of the alert about a check that is down.
 */
export const CHECK = 'check';

/** The prefix of a job's check: the job `backup` is the check `job:backup`. */
export const JOB = 'job:';

/** The job's name if `check` is a job, and otherwise `undefined`. */
export const jobOf = (check: string): string | undefined =>
  check.startsWith(JOB) ? check.slice(JOB.length) : undefined;

/** The resource family of the alert about a check's certificate. */
export const CERTIFICATE = 'certificate';

/** The resource family of the alert about a domain that expires soon. */
export const DOMAIN = 'domain';

/** The resource of the `failed` alert about a location whose checks all fail. */
export const CUT_OFF = 'cut-off';

type About = Pick<AlertEntry, 'host' | 'resource'>;

/** The group of checks that a silence is about. */
export const silencedGroup = ({ host, resource }: About): string | undefined =>
  host === CHECKS_HOST && resource?.startsWith(GROUP_RESOURCE)
    ? resource.slice(GROUP_RESOURCE.length)
    : undefined;

/** The name of the check that an alert or a silence is about. */
export function checkOf(about: About): string | undefined {
  const [, name] = partsOf(about.resource ?? '');
  return about.host === CHECKS_HOST && name !== '' && !silencedGroup(about) ? name : undefined;
}

/** The resource of the `failed` alert about two hosts that use the same name. */
export const SHARED_NAME = 'host-name';

/** The resource of the `failed` alert about the hub's own disk. */
export const HUB_DISK = 'hub-disk';

/** The resource of the alert about the hub's own certificates. */
export const HUB_CERTIFICATE = 'hub-certificate';

/** The resource of the `failed` alert while no web server runs. */
export const HUB_PINGS = 'hub-pings';

/** The resource of the `failed` alert while more than one observer runs. */
export const HUB_OBSERVERS = 'hub-observers';

/** The resource of the `failed` alert while the calls of the heartbeat URL keep failing. */
export const HUB_HEARTBEAT = 'hub-heartbeat';

/** The resource family of the `failed` alert about a notification channel. */
export const NOTIFICATION = 'notification';

/**
 * The resource family of the `failed` alert about a list of items, such as a host's containers,
 * that cannot be read or is out of date.
 */
export const LIST = 'list';
