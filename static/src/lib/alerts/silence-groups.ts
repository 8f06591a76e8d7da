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

export function hostsByLabel(infos: readonly Info[]): HostsByLabel {
  const hosts = new Map<string, string[]>();
  for (const { host, labels = {} } of infos) {
    for (const [name, value] of Object.entries(labels)) add(hosts, labelText(name, value), host);
  }
  return hosts;
}

/**
 * Groups `silences`, which must be sorted by their end. The groups keep that order. The copies of a
 * group's silence are left out, as that stands for them.
 */
export function grouped(silences: readonly Silence[], labels: HostsByLabel): SilenceGroup[] {
  // One request for a label gives its silences the same times, also if it names no batch.
  const actionOf = ({ batch, from_ms, until_ms, by, reason, repeat, maintenance }: Silence) =>
    batch ?? JSON.stringify([from_ms, until_ms, by, reason, repeat, maintenance]);
  const byAction = new Map<string, [Silence, ...Silence[]]>();
  for (const one of silences) if (one.copy_of === undefined) add(byAction, actionOf(one), one);
  const shared = [...labels].filter(([, hosts]) => hosts.length > 1);
  return [...byAction.values()].map((same) => ({
    silences: same,
    label: same.length > 1 ? labelOf(same, shared) : undefined,
  }));
}

/** The silences for which `isMeant` holds, and those that were created together with them. */
export function withOthersOfBatch(
  silences: readonly Silence[],
  isMeant: (silence: Silence) => boolean,
): Silence[] {
  const keys = new Set(silences.filter(isMeant).map((one) => one.batch ?? one.copy_of ?? one.id));
  return silences.filter((one) => keys.has(one.batch ?? one.id));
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
