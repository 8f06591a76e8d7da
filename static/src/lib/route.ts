/** Parses and formats the URL's hash. Routing by hash works under any base path. */

import { neutraliseMarks, withoutMarks } from './bidi';

export const VIEWS = [
  'table',
  'map',
  'alerts',
  'checks',
  'items',
  'compare',
  'wall',
  'status',
  'settings',
  'manual',
  'host',
  'check',
  'alert',
] as const;
export type View = (typeof VIEWS)[number];

/** The views whose URL names no host, check or alert. */
type PlainView = Exclude<View, 'host' | 'check' | 'alert'>;

const PATHS: Readonly<Record<PlainView, string>> = {
  table: '/',
  map: '/map',
  alerts: '/alerts',
  checks: '/checks',
  items: '/items',
  compare: '/compare',
  wall: '/wall',
  status: '/status',
  manual: '/manual',
  settings: '/settings',
};

/** The state of a view that is stored in the URL. */
export interface Query {
  /** The filter's text. */
  readonly q?: string;
  readonly sort?: string;
  readonly order?: string;
  readonly columns?: string;
  readonly group?: string;
  readonly selected?: string;
  readonly range?: string;
  readonly from?: string;
  readonly to?: string;
  /** The pinned moment in a host's charts, in milliseconds since 1970. */
  readonly at?: string;
  /** The hosts to compare, separated by commas. */
  readonly hosts?: string;
  /** A label whose hosts are compared, such as `role=db`. */
  readonly label?: string;
  /** The tab of the alerts view; see `TABS` in `alerts/list`. */
  readonly show?: string;
  readonly host?: string;
  readonly resource?: string;
  readonly kind?: string;
  /** The tab of a host's page, or the section of the settings. */
  readonly tab?: string;
  /** The item whose charts are open, such as `container:db`. */
  readonly item?: string;
  /** Lists only the items in this state. */
  readonly state?: string;
  /** Lists only the items that contain this text. */
  readonly find?: string;
  /** The period of uptime, such as `7d`. */
  readonly period?: string;
  /** The location whose response time phases a check's chart shows. */
  readonly place?: string;
  /** The order of the alerts. */
  readonly by?: string;
  /** The cursor at which the page of past alerts begins. */
  readonly before?: string;
  /** The anchor of a heading in the manual. */
  readonly heading?: string;
  /** `light` or `dark`, in any view. */
  readonly theme?: string;
}

export type FleetView = 'table' | 'map' | 'alerts';

export const isFleetView = (view: View): view is FleetView =>
  view === 'table' || view === 'map' || view === 'alerts';

/** A view to open; a host, a check, an alert or a page of the manual is opened by name. */
export type Target =
  | PlainView
  | { readonly host: string }
  | { readonly check: string }
  | { readonly alert: string }
  | { readonly page: string };

export interface ParsedHash {
  readonly view: View;
  /** Only in the view of a host. */
  readonly host: string | undefined;
  /** Only in the view of a check. */
  readonly check?: string;
  /** Only in the view of an alert: its id. */
  readonly alert?: string;
  /** Only in the manual, such as `reference/routes`. */
  readonly page?: string;
  readonly query: Query;
}

const QUERY_NAMES = [
  'q',
  'sort',
  'order',
  'columns',
  'group',
  'selected',
  'range',
  'from',
  'to',
  'at',
  'hosts',
  'label',
  'show',
  'host',
  'resource',
  'kind',
  'tab',
  'item',
  'state',
  'find',
  'period',
  'place',
  'by',
  'before',
  'heading',
  'theme',
] as const satisfies readonly (keyof Query)[];

/** Reads a hash; an unknown one leads to the table. */
export function parseHash(hash: string): ParsedHash {
  const [path, search] = split(hash.replace(/^#/, ''));
  const parameters = new URLSearchParams(search);
  const query: { -readonly [K in keyof Query]: string } = {};
  for (const name of QUERY_NAMES) {
    // The names of resources and items can contain Unicode direction marks, which must be kept (see
    // `bidi.ts`). In all other parameters the marks are removed.
    const clean = name === 'resource' || name === 'item' ? neutraliseMarks : withoutMarks;
    const value = clean(parameters.get(name) ?? '');
    if (value !== '') query[name] = value;
  }
  const [, section, written] = /^\/(hosts|checks|alerts)\/([^/]+)\/?$/.exec(path) ?? [];
  const name = written === undefined ? undefined : decoded(written);
  if (name !== undefined) {
    if (section === 'alerts')
      return { view: 'alert', host: undefined, alert: withoutMarks(name), query };
    return section === 'hosts'
      ? { view: 'host', host: withoutMarks(name), query }
      : { view: 'check', host: undefined, check: withoutMarks(name), query };
  }
  const [, page] = /^\/manual\/([\w/-]*\w)\/?$/.exec(path) ?? [];
  if (page !== undefined) return { view: 'manual', host: undefined, page, query };
  const view = (Object.keys(PATHS) as PlainView[]).find(
    (one) => path.replace(/\/$/, '') === PATHS[one],
  );
  // This address of the list of checks may be bookmarked.
  if (view === 'settings' && query.tab === 'checks')
    return { view: 'checks', host: undefined, query: {} };
  return { view: view ?? 'table', host: undefined, query };
}

/** Formats the hash of a view, including the `#`. */
export function formatHash(target: Target, query: Query = {}): string {
  const path = pathOf(target);
  const search = QUERY_NAMES.flatMap((name) => {
    const value = query[name];
    return value === undefined || value === '' ? [] : [`${name}=${encoded(value)}`];
  }).join('&');
  return search === '' ? `#${path}` : `#${path}?${search}`;
}

function pathOf(target: Target): string {
  if (typeof target === 'string') return PATHS[target];
  if ('page' in target) return `${PATHS.manual}/${target.page}`;
  if ('alert' in target) return `${PATHS.alerts}/${encodeURIComponent(target.alert)}`;
  return 'host' in target
    ? `/hosts/${encodeURIComponent(target.host)}`
    : `/checks/${encodeURIComponent(target.check)}`;
}

/** Escapes a query value, but keeps characters that are safe in a hash, as in `level:high`. */
function encoded(value: string): string {
  return encodeURIComponent(value).replace(/%(3A|2C|2F|40|3D)/g, (code) =>
    decodeURIComponent(code),
  );
}

function split(text: string): [path: string, search: string] {
  const mark = text.indexOf('?');
  return mark < 0 ? [text, ''] : [text.slice(0, mark), text.slice(mark + 1)];
}

/** `undefined` for an invalid escape. */
function decoded(text: string): string | undefined {
  try {
    return decodeURIComponent(text);
  } catch {
    return undefined;
  }
}
