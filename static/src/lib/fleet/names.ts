/** Derives the names under which hosts are shown, and sorts them in natural order. */

import type { Info } from '../generated';
import type { Store } from './store';

export const titleOf = (info: Info | undefined): string => info?.display_name ?? info?.host ?? '';

/**
 * Splits a host's name at its first dot, into the short name and the domain. A display name is not
 * split.
 */
export function nameParts({ host, display_name }: Info): [name: string, domain: string] {
  const name = display_name ?? host.split('.', 1)[0] ?? '';
  return [name, display_name === undefined ? host.slice(name.length) : ''];
}

/**
 * Compares names with numbers as numbers and without regard to case: `web-2` comes before `web-10`.
 * Accents are ignored too. `Intl.Collator` is not used, because it is too slow.
 */
export function compareNames(a: string, b: string): number {
  return compareParts(a, parts(a), b, parts(b));
}

/** Sorts as `compareNames` does, but splits each name only once. */
export function sortByName<T>(items: readonly T[], nameOf: (item: T) => string): T[] {
  return items
    .map((item) => ({ item, name: nameOf(item), parts: parts(nameOf(item)) }))
    .sort((a, b) => compareParts(a.name, a.parts, b.name, b.parts))
    .map(({ item }) => item);
}

function compareParts(
  a: string,
  left: readonly string[],
  b: string,
  right: readonly string[],
): number {
  for (let i = 0; i < Math.min(left.length, right.length); i += 1) {
    const [x, y] = [left[i] ?? '', right[i] ?? ''];
    if (x === y) continue;
    const difference = Number(x) - Number(y);
    // The difference is NaN unless both parts are numbers. `01` and `1` are equal.
    if (difference) return difference;
    if (Number.isNaN(difference)) return x < y ? -1 : 1;
  }
  return left.length - right.length || (a < b ? -1 : a > b ? 1 : 0);
}

/** Splits a name into runs of digits and of other characters: `Web-10` becomes `web-` and `10`. */
function parts(name: string): readonly string[] {
  return (
    name
      .toLowerCase()
      .normalize('NFD')
      .replace(/\p{M}/gu, '')
      .match(/\d+|\D+/g) ?? []
  );
}

/** Caches each host's rank by name, so that sorting can compare numbers instead of names. */
export class NameRanks {
  #names: (string | undefined)[] = [];
  #count = 0;
  #ranks = new Uint32Array(0);

  /**
   * The ranks by host index. They are sorted again only when names change, because that is slow.
   */
  of(store: Store): Uint32Array {
    if (this.#isStale(store)) this.#rank(store);
    return this.#ranks;
  }

  #isStale(store: Store): boolean {
    if (store.size !== this.#count) return true;
    for (const index of store.all()) {
      if (titleOf(store.info(index)) !== this.#names[index]) return true;
    }
    return false;
  }

  #rank(store: Store): void {
    this.#names = [];
    this.#count = store.size;
    this.#ranks = new Uint32Array(store.columns.level.length);
    const indices = [...store.all()];
    for (const index of indices) this.#names[index] = titleOf(store.info(index));
    sortByName(indices, (index) => this.#names[index] ?? '').forEach((index, rank) => {
      this.#ranks[index] = rank;
    });
  }
}
