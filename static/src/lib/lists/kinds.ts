/** Decides from the description of a list whether it gets a tab of its own. Pure. */

import { CHECK } from '../alerts/kinds';
import type { HostList, KindCounts } from '../generated';

/** The fields that a host's list and the fleet's counts of its kind have in common. */
type Description = Pick<KindCounts, 'kind' | 'title' | 'item_title' | 'columns'>;

/** A list with more items than this always gets a tab. */
const MAX_FACTS = 8;

export const titleOf = ({ kind, title = '' }: { kind: string; title?: string }) =>
  title.trim() || kind;

/** Whether the items share the CPU or the memory of their host, as containers do. */
export const hasParts = ({ columns = [] }: Description): boolean =>
  columns.some(({ part_of }) => part_of !== undefined);

/**
 * Whether the items are objects, such as drives, which get a tab. Otherwise they are facts about
 * their host. A fact has no state (pressure), or has at most one number and a name that makes sense
 * only with its title ("Reboot required").
 */
function needsTab(description: Description, hasStates: boolean, perHost: number): boolean {
  const { item_title, columns = [] } = description;
  if (hasParts(description) || perHost > MAX_FACTS) return true;
  return hasStates && (item_title === undefined || columns.length > 1);
}

/** Sorts containers first, then kinds without numbers, such as services, and then the rest. */
function inTabOrder(one: Description, other: Description): number {
  const rank = (kind: Description) => (hasParts(kind) ? 0 : kind.columns?.length ? 2 : 1);
  return rank(one) - rank(other) || titleOf(one).localeCompare(titleOf(other));
}

const totalOf = ({ failed, warning, unknown, ok, none }: KindCounts): number =>
  failed + warning + unknown + ok + none;

/** The kinds that get a tab in the fleet's inventory. Checks have their own view. */
export const fleetKinds = (kinds: readonly KindCounts[]): KindCounts[] =>
  kinds
    .filter((one) => one.kind !== CHECK && totalOf(one) + one.unknown_lists > 0)
    .filter((one) => needsTab(one, totalOf(one) > one.none, totalOf(one) / one.lists))
    .sort(inTabOrder);

/**
 * Splits a host's lists into those that get tabs and those shown as facts. Empty ones are dropped.
 */
export function splitLists(lists: readonly HostList[], removed: readonly { kind: string }[]) {
  const filled = lists.filter(
    ({ list, unknown }) =>
      list.items.length > 0 ||
      (unknown ?? list.omitted ?? list.hint) !== undefined ||
      (hasParts(list) && removed.some(({ kind }) => kind === list.kind)),
  );
  const hasTab = ({ list, list: { items } }: HostList) =>
    needsTab(list, items.length === 0 || items.some(({ state }) => state), items.length);
  return {
    tabLists: filled.filter(hasTab).sort((a, b) => inTabOrder(a.list, b.list)),
    facts: filled.filter((hostList) => !hasTab(hostList)),
  };
}
