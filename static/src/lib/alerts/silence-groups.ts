/**
 * Groups the silences that one action created, so that they are shown and ended together. The
 * functions have no side effects.
 */

import { labelText } from '../fleet/label';
import type { Info, Silence } from '../generated';

/** The hosts of each label, such as `role=db` or the tag `prod`. */
export type HostsByLabel = ReadonlyMap<string, readonly string[]>;

export interface SilenceGroup {
  readonly silences: readonly [Silence, ...Silence[]];
  /** The label that exactly these hosts have. It is inferred, because silences do not store it. */
  readonly label?: string | undefined;
}

/** A bulk action creates its silences one by one, at most this far apart. */
const MAX_GAP_MS = 2_000;

export function hostsByLabel(infos: readonly Info[]): HostsByLabel {
  const hosts = new Map<string, string[]>();
  for (const { host, labels = {} } of infos) {
    for (const [name, value] of Object.entries(labels)) add(hosts, labelText(name, value), host);
  }
  return hosts;
}

/** Groups `silences`, which must be sorted by their end. The groups keep that order. */
export function grouped(silences: readonly Silence[], labels: HostsByLabel): SilenceGroup[] {
  // Silences do not record which action created them, so their settings identify the action.
  const actionOf = ({ from_ms, until_ms, by, reason, repeat, maintenance, notice }: Silence) =>
    JSON.stringify([until_ms - from_ms, by, reason, repeat, maintenance, notice]);
  const byTime = new Map<string, [Silence, ...Silence[]]>();
  for (const one of silences) add(byTime, `${one.from_ms} ${actionOf(one)}`, one);

  const shared = [...labels].filter(([, hosts]) => hosts.length > 1);
  const groups: SilenceGroup[] = [];
  /**
   * For each action, the latest group without a label. Silences that began just after it are added
   * to it, because they belong to the same bulk action.
   */
  const growing = new Map<string, Silence[]>();
  for (const same of byTime.values()) {
    const label = same.length > 1 ? labelOf(same, shared) : undefined;
    const action = actionOf(same[0]);
    const earlier = growing.get(action) ?? [];
    const gapMs = same[0].from_ms - (earlier.at(-1)?.from_ms ?? -Infinity);
    if (label === undefined && gapMs <= MAX_GAP_MS) {
      earlier.push(...same);
      continue;
    }
    if (label === undefined) growing.set(action, same);
    groups.push({ silences: same, label });
  }
  return groups;
}

function labelOf(
  silences: readonly Silence[],
  labels: Iterable<[string, readonly string[]]>,
): string | undefined {
  const silenced = new Set(silences.map(({ host }) => host));
  for (const [label, hosts] of labels) {
    if (hosts.length === silences.length && hosts.every((host) => silenced.has(host))) return label;
  }
  return undefined;
}

function add<Item>(lists: Map<string, Item[]>, key: string, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}
