/**
 * Converts between the form's choice of which alerts a channel gets, and the filters of its routes.
 */

import { EVERYTHING, filtersOf, subjectsOf, type Subject } from '../alerts/subjects';
import { SCOPE } from '../messages/notifications';
import { validationError } from '../settings/form.svelte';

export const SCOPES = ['all', 'high', 'down', 'offline', 'filter'] as const;

export interface RouteScope {
  readonly kind: (typeof SCOPES)[number];
  /** Whose alerts are sent, unless the kind is `filter`. */
  readonly subjects: readonly Subject[];
  /** The typed filter of the kind `filter`. */
  readonly text: string;
}

export const ALL_ALERTS: RouteScope = { kind: 'all', subjects: [EVERYTHING], text: '' };

/** The settings path at which errors in the filter are reported. */
export const FILTER_PATH = ['route', '*', 'where'];

/** The filter term of each kind. */
export const TERMS = {
  high: 'level=HIGH',
  down: 'kind=down',
  offline: 'kind=silent|stopped|pipeline',
  all: '',
} as const;

/**
 * The filter of each route that a scope needs; an empty one takes all alerts. Throws `RequestError`
 * for an empty typed filter.
 */
export function routeFilters({ kind, subjects, text }: RouteScope): string[] {
  if (kind !== 'filter') return filtersOf(subjects).map((one) => `${TERMS[kind]} ${one}`.trim());
  if (text.trim() === '') throw validationError(FILTER_PATH, SCOPE.filter.wrong);
  return [text.trim()];
}

/** The scope that produces these filters, if there is one; the inverse of `routeFilters`. */
export function scopeOf(filters: readonly string[]): RouteScope | undefined {
  const [first, second] = filters;
  if (first === undefined) return undefined;
  for (const [kind, term] of Object.entries(TERMS) as [keyof typeof TERMS, string][]) {
    const lists = filters.map((filter) =>
      filter.startsWith(term) ? subjectsOf(filter.slice(term.length).trim()) : undefined,
    );
    if (lists.every((list) => list !== undefined))
      return { kind, subjects: lists.flat(), text: '' };
  }
  return second === undefined ? { ...ALL_ALERTS, kind: 'filter', text: first } : undefined;
}
