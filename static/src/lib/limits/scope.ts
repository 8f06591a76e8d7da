/** The hosts that a limit or a level is for. Pure. */

import { fitsPattern, withoutBraces } from '../glob';

export type Labels = Readonly<Partial<Record<string, string>>>;

export type Scope =
  | { readonly kind: 'all' }
  /** Those that match one of the patterns, if there are any, and have all the labels. */
  | { readonly kind: 'group'; readonly hosts: readonly string[]; readonly labels: Labels }
  | { readonly kind: 'host'; readonly host: string };

export interface Member {
  readonly host: string;
  readonly labels?: Labels | undefined;
}

export const ALL: Scope = { kind: 'all' };

export const labelScope = (name: string, value: string): Scope => ({
  kind: 'group',
  hosts: [],
  labels: { [name]: value },
});

/** The same for equal scopes. */
export const scopeKey = (scope: Scope): string =>
  JSON.stringify(
    scope.kind === 'group' ? [scope.hosts, Object.entries(scope.labels).sort()] : scope,
  );

/** Reads `web-1`, `role=web`, `web-*`, or nothing for all hosts. */
export function readScope(typed: string): Scope {
  const text = typed.trim();
  const [, name, value = ''] = /^([^=]*)=(.*)$/s.exec(text) ?? [];
  if (name !== undefined) return labelScope(name.trim(), value.trim());
  if (isPattern(text)) return { kind: 'group', hosts: [text], labels: {} };
  return text === '' ? ALL : { kind: 'host', host: text };
}

export const isPattern = (text: string): boolean => /[*?[{]/.test(text);

/** Whether `text` fits a pattern of a settings file, which may also have `[0-3]` and `[!a]`. */
export function fitsGlob(pattern: string, text: string): boolean {
  const listed = pattern.replace(/\[([!^]?)([^\]]+)\]/g, (_, not: string, set: string) => {
    const ranges = [...set.matchAll(/(.)(?:-(.))?/gs)];
    const isIn = (sign: string) =>
      ranges.some(([, from = '', to = from]) => from <= sign && sign <= to);
    // Only the signs of this text matter.
    const signs = [...new Set(text.replace(/[{},*?]/g, ''))].filter(
      (sign) => isIn(sign) !== (not !== ''),
    );
    return `{${['\0', ...signs].join(',')}}`;
  });
  return pattern === text || withoutBraces(listed).some((one) => fitsPattern(one, text));
}

const hasAll = (wanted: Labels, labels: Labels) =>
  Object.entries(wanted).every(([name, value]) => labels[name] === value);

export function covers(scope: Scope, { host, labels = {} }: Member): boolean {
  if (scope.kind !== 'group') return scope.kind === 'all' || scope.host === host;
  const isNamed = scope.hosts.length === 0 || scope.hosts.some((one) => fitsGlob(one, host));
  return isNamed && hasAll(scope.labels, labels);
}

/** Whether every host of `inner` is one of `outer`. The `fleet` has the labels of a single host. */
export function includes(outer: Scope, inner: Scope, fleet: readonly Member[]): boolean {
  if (inner.kind === 'host') {
    return covers(outer, fleet.find(({ host }) => host === inner.host) ?? inner);
  }
  if (outer.kind === 'all' || scopeKey(outer) === scopeKey(inner)) return true;
  const areGroups = outer.kind === 'group' && inner.kind === 'group';
  return areGroups && outer.hosts.length === 0 && hasAll(outer.labels, inner.labels);
}
