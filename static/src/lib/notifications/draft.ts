/**
 * Reads notification channels from the alert rules, and converts the channel form to edits.
 *
 * The rules are in two files: the operator's hand-written file (`own`), and the file that the
 * dashboard writes (`page`). In both, a channel is a `reaction`.
 */

import type { Subject } from '../alerts/subjects';
import type { Edit, PartSettings } from '../generated';
import { NOTIFICATION_FORM as MESSAGES } from '../messages/notifications';
import { validationError } from '../settings/form.svelte';
import {
  isHidden,
  isMissing,
  isSame,
  isTable,
  tableAt,
  valueAt,
  type SettingsTable,
  type StoredSecret,
} from '../settings/values';
import { routeFilters, scopeOf, type RouteScope } from './scope';
import { serviceOf, type Service, type ServiceField } from './services';

export type Tables = Pick<PartSettings, 'own' | 'page'>;

export interface Channel {
  readonly name: string;
  readonly source: 'file' | 'page';
  readonly service: Service;
  readonly table: SettingsTable;
  /** The filter of each route that leads to the channel. */
  readonly filters: readonly string[];
  /** The `after` of each of these routes; empty without a delay. */
  readonly delays: readonly string[];
  /** Whether these routes differ only in their filters and their other channels. */
  readonly hasLikeRoutes: boolean;
}

/** The form's fields that are the same for all services. */
export interface Extras {
  /** The escalation delay: a number of minutes, or a duration with its unit. */
  after: string;
  hasLogLines: boolean;
  summary: string;
  summaryAt: string;
}

/** The value of each field by key: the typed text, or the placeholder of a stored secret. */
export type ChannelValues = Record<string, string | StoredSecret | undefined>;

export interface ChannelDraft {
  readonly name: string;
  readonly service: Service;
  readonly values: ChannelValues;
  /** The alerts to send. `undefined` leaves the channel's routes unchanged. */
  readonly scope: RouteScope | undefined;
  /** If absent, the stored extras are kept. */
  readonly extras?: Extras;
}

export const NAME_PATH = ['name'];

const listAt = (tree: unknown, key: string): unknown[] => {
  const list = valueAt(tree, [key]);
  return Array.isArray(list) ? list : [];
};
const routesOf = (file: SettingsTable) => listAt(file, 'route').filter(isTable);
const routesTo = (file: SettingsTable, name: string) =>
  routesOf(file).filter((route) => listAt(route, 'to').includes(name));

function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.join(', ');
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '';
}

/**
 * A channel's service. After settings were restored from a download, their secrets are missing. If
 * the form has no field for a missing secret, such as `headers.X-Key`, a field is added.
 */
function serviceFor(table: SettingsTable): Service {
  const service = serviceOf(textOf(table.type));
  const paths = Object.keys(table).flatMap((key) => [
    [key],
    ...Object.keys(tableAt(table, [key])).map((inner) => [key, inner]),
  ]);
  const missing = paths
    .filter((path) => isMissing(valueAt(table, path)))
    .map((path) => path.join('.'))
    .filter((key) => service.fields.every((field) => field.key !== key));
  return {
    ...service,
    fields: [
      ...service.fields,
      ...missing.map((key) => ({ key, label: key, example: '', secret: true })),
    ],
  };
}

/** The channels in the dashboard's file, followed by those in the operator's file. */
export function channelsOf({ own: operatorFile, page: dashboardFile }: Tables): Channel[] {
  const of = (source: Channel['source'], file: SettingsTable) =>
    Object.keys(tableAt(file, ['reaction'])).map((name) => {
      const table = tableAt(file, ['reaction', name]);
      const filters = routesTo(file, name).map((route) => textOf(route.where));
      const delays = routesTo(file, name).map((route) => textOf(route.after));
      const rests = routesTo(file, name).map((route) =>
        JSON.stringify({ ...route, to: undefined, where: undefined }),
      );
      const hasLikeRoutes = new Set(rests).size === 1;
      return { name, source, table, filters, delays, hasLikeRoutes, service: serviceFor(table) };
    });
  return [...of('page', dashboardFile), ...of('file', operatorFile)];
}

/** The non-secret part of a channel's destination. */
export function destinationOf({ table }: Channel): string {
  const { to, chat, room, url } = table;
  return textOf(to ?? chat ?? room) || (isHidden(url) ? (url.hint ?? '') : '');
}

/** A channel's scope; `undefined` unless a single one describes all of its routes. */
export const singleScopeOf = ({ filters, hasLikeRoutes }: Channel): RouteScope | undefined =>
  hasLikeRoutes ? scopeOf(filters) : undefined;

export function valuesOf({ fields }: Service, table: SettingsTable = {}): ChannelValues {
  const typed = (value: unknown) => (isHidden(value) ? value : textOf(value));
  return Object.fromEntries(fields.map(({ key }) => [key, typed(table[key])]));
}

export const extrasOf = (stored: Channel | undefined): Extras => ({
  after: (stored?.delays[0] ?? '').replace(/^(\d+)m$/, '$1'),
  hasLogLines: stored?.table.log_lines === true,
  summary: textOf(stored?.table.summary),
  summaryAt: textOf(stored?.table.summary_at),
});

function keysOf({ hasLogLines, summary, summaryAt }: Extras, service: Service): SettingsTable {
  const period = (service.takes_summary && summary) || undefined;
  return {
    log_lines: hasLogLines || undefined,
    summary: period,
    summary_at: period && (summaryAt.trim() || undefined),
  };
}

/** A name for a new channel: its `type`, followed by a number if that is taken. */
export function freeName(type: string, tables: Tables): string {
  const taken = new Set(channelsOf(tables).map(({ name }) => name));
  let name = type;
  for (let number = 2; taken.has(name); number += 1) name = `${type}-${number}`;
  return name;
}

function valueOf(field: ServiceField, typed: ChannelValues[string], stored: unknown): unknown {
  if (typeof typed !== 'string') return typed;
  // A password may begin or end with a space.
  const text = field.key === 'password' ? typed : typed.trim();
  if (text === '') return undefined;
  if (text === textOf(stored)) return stored;
  if (Array.isArray(field.example)) {
    return text.match(/(?:"[^"]*"|[^,;])+/g)?.flatMap((one) => one.trim() || []) ?? [];
  }
  return typeof field.example === 'number' && /^\d{1,9}$/.test(text) ? Number(text) : text;
}

/**
 * The edits that remove the channel `name` from all routes. A route without channels is deleted.
 */
function routeRemovals(dashboardFile: SettingsTable, name: string): Edit[] {
  return routesTo(dashboardFile, name).map((entry) => {
    const to = listAt(entry, 'to').filter((one) => one !== name);
    return { path: ['route'], entry, value: to.length > 0 ? { ...entry, to } : null };
  });
}

/**
 * The edits that give the channel `name` a route for each of `filters`. Only what differs from
 * `before` is changed, so that another user's change remains.
 */
function routeEdits(
  dashboardFile: SettingsTable,
  name: string,
  before: Channel | undefined,
  filters: readonly string[],
  after: string,
): Edit[] {
  const stored = routesTo(dashboardFile, name);
  const loaded = stored.length > 0 ? before && singleScopeOf(before) : undefined;
  const keepsFilters = loaded !== undefined && isSame(routeFilters(loaded), filters);
  const keepsDelay = loaded !== undefined && after === before?.delays[0];
  if (keepsFilters && keepsDelay) return [];
  const routes = keepsFilters
    ? stored
    : filters.map((filter) => ({ ...stored[0], where: filter || undefined }));
  const changes = { to: [name], ...(!keepsDelay && { after: after || undefined }) };
  return [
    ...routeRemovals(dashboardFile, name),
    ...routes.map((route) => ({ path: ['route'], entry: {}, value: { ...route, ...changes } })),
  ];
}

/**
 * The edits that save `draft`. Keys without a field keep their values from `before`.
 * Throws `RequestError` for errors that the observer cannot detect, such as a name that is taken.
 */
export function editsOf(
  { name, service, values, scope, extras: typed }: ChannelDraft,
  before: Channel | undefined,
  tables: Tables,
  dashboardUrl: string,
): Edit[] {
  if (before === undefined) {
    if (!/^[\w-]{1,64}$/.test(name)) throw validationError(NAME_PATH, MESSAGES.wrongName);
    if (freeName(name, tables) !== name) throw validationError(NAME_PATH, MESSAGES.takenName);
  }
  const extras = typed ?? extrasOf(before);
  const table: Record<string, unknown> = {
    type: service.type,
    ...before?.table,
    ...keysOf(extras, service),
  };
  for (const field of service.fields) {
    const [key = '', inner] = field.key.split(/\.(.*)/);
    const value = valueOf(field, values[field.key], table[field.key]);
    table[key] = inner === undefined ? value : { ...tableAt(table, [key]), [inner]: value };
  }
  const edits: Edit[] = [{ path: ['reaction', name], value: table }];
  const after = extras.after
    .trim()
    .replace(/^0+$/, '')
    .replace(/^[\d.]+$/, '$&m');
  if (scope) edits.push(...routeEdits(tables.page, name, before, routeFilters(scope), after));
  if (
    (tables.page.page_url ?? tables.own.page_url) === undefined ||
    isMissing(tables.page.page_url)
  ) {
    edits.push({ path: ['page_url'], value: dashboardUrl });
  }
  return edits;
}

export function removalOf(name: string, { page: dashboardFile }: Tables): Edit[] {
  return [{ path: ['reaction', name], value: null }, ...routeRemovals(dashboardFile, name)];
}

/** The edits by which the dashboard's routes follow a group of checks to its new name. */
export function groupRenames(dashboardFile: SettingsTable, former: string, name: string): Edit[] {
  const isFormer = (one: Subject) => one.kind === 'group' && one.name === former;
  return routesOf(dashboardFile).flatMap((entry) => {
    const scope = scopeOf([textOf(entry.where)]);
    if (!scope?.subjects.some(isFormer)) return [];
    const subjects = scope.subjects.map((one) => (isFormer(one) ? { ...one, name } : one));
    return {
      path: ['route'],
      entry,
      value: { ...entry, where: routeFilters({ ...scope, subjects })[0] },
    };
  });
}
