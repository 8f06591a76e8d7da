/** Kinds of alerts, and the host of those that are about no machine. */

import type { AlertKind } from '../generated/AlertKind';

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

/** The resource of the `failed` alert of a host whose name two machines use. */
export const SHARED_NAME = 'host-name';

/** The family of the resource of the `failed` alert about a notification target. */
export const NOTIFICATION = 'notification';

/** The family of the resource of the `failed` alert about a list that is unknown. */
export const LIST = 'list';
