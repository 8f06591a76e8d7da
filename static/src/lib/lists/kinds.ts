/**
 * Decides whether a list of items, such as a host's containers or drives, gets a tab of its own.
 * The decision uses only the list's description, so it works for any kind of list. The functions
 * have no side effects.
 */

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
 * Whether a list gets a tab. Lists of objects, such as drives, do. Short lists that only state
 * facts about their host do not.
 *
 * A list counts as facts if its items have no state, like the CPU pressure. It also does if its
 * items have at most one number, and names that make sense only after the list's `item_title`, like
 * "Reboot required".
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
 * Splits a host's lists into lists that get a tab and lists that are shown as facts. Lists with
 * nothing to show are dropped.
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
