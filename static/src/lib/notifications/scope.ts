/**
 * Converts between the form's choice of which alerts a channel gets, and the filter of its route.
 */

import { readLabel } from '../fleet/label';
import { SCOPE } from '../messages/notifications';
import { validationError } from '../settings/form.svelte';

export const SCOPES = ['all', 'high', 'down', 'offline', 'hosts', 'label', 'filter'] as const;

export interface RouteScope {
  kind: (typeof SCOPES)[number];
  /** The typed hosts, label or filter. */
  text: string;
}

/** The settings path at which errors in the filter are reported. */
export const FILTER_PATH = ['route', '*', 'where'];

const FILTERS = {
  all: '',
  high: 'level=HIGH',
  down: 'kind=down',
  offline: 'kind=silent|stopped|pipeline',
} as const;

const HOST = /^[\w.*?-]+$/;

/**
 * The route filter for a scope; empty for all alerts. Throws `RequestError` for an invalid text.
 */
export function filterOf({ kind, text }: RouteScope): string {
  if (kind === 'hosts') {
    const hosts = text.split(/[\s,]+/).filter(Boolean);
    if (hosts.length > 0 && hosts.every((host) => HOST.test(host))) {
      return `host=${hosts.join('|')}`;
    }
  } else if (kind === 'label') {
    const [, name, value] = /^([\w./-]+)(?:=(.+))?$/.exec(readLabel(text)) ?? [];
    if (name !== undefined) return value ? `labels.${name}=${quoted(value)}` : `label:${name}`;
  } else if (kind === 'filter') {
    if (text.trim() !== '') return text.trim();
  } else {
    return FILTERS[kind];
  }
  throw validationError(FILTER_PATH, SCOPE.fields[kind].wrong);
}

/** Quotes a value that has characters with a special meaning in filters. */
const quoted = (value: string) =>
  /^[\w./-]+$/.test(value) ? value : `"${value.replace(/["\\*?]/g, '\\$&')}"`;

/** The scope that produces `filter`; the inverse of `filterOf`. */
export function scopeOf(filter: string): RouteScope {
  const kind = (['all', 'high', 'down', 'offline'] as const).find((one) => FILTERS[one] === filter);
  if (kind !== undefined) return { kind, text: '' };
  const hosts = /^host=(.+)$/.exec(filter)?.[1]?.split('|');
  if (hosts?.every((host) => HOST.test(host))) return { kind: 'hosts', text: hosts.join(', ') };
  const [, tag] = /^label:([\w./-]+)$/.exec(filter) ?? [];
  if (tag !== undefined) return { kind: 'label', text: tag };
  const [, name, written = ''] = /^labels\.([\w./-]+)=(.+)$/.exec(filter) ?? [];
  const value = written.replace(/^"(.*)"$/, '$1').replace(/\\(.)/g, '$1');
  return name !== undefined && value !== '' && quoted(value) === written && value === value.trim()
    ? { kind: 'label', text: `${name}=${value}` }
    : { kind: 'filter', text: filter };
}
