/** The names by which hosts are shown, and their order. */

import type { Info } from '../generated';
import type { Store } from './store';

export const titleOf = (info: Info | undefined): string => info?.display_name ?? info?.host ?? '';

/** The part that distinguishes a host best, and the domain after it. */
export function nameParts({ host, display_name }: Info): [name: string, domain: string] {
  const name = display_name ?? host.split('.', 1)[0] ?? '';
  return [name, display_name === undefined ? host.slice(name.length) : ''];
}

/**
 * Compares names with numbers as numbers and without regard to case: `web-2` comes before `web-10`.
 * Accents are ignored; the other rules of `Intl.Collator` would make it slow.
 */
export function compareNames(a: string, b: string): number {
  return compareParts(a, parts(a), b, parts(b));
}

/** The same order for many names; each name is split only once. */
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
    // Not a number unless both parts are digits; `01` and `1` are equal numbers.
    if (difference) return difference;
    if (Number.isNaN(difference)) return x < y ? -1 : 1;
  }
  return left.length - right.length || (a < b ? -1 : a > b ? 1 : 0);
}

/** `Web-10` has the parts `web-` and `10`. */
function parts(name: string): readonly string[] {
  return (
    name
      .toLowerCase()
      .normalize('NFD')
      .replace(/\p{M}/gu, '')
      .match(/\d+|\D+/g) ?? []
  );
}

/** The rank of each host by name, so that comparing two names costs no more than two numbers. */
export class NameRanks {
  #names: (string | undefined)[] = [];
  #count = 0;
  #ranks = new Uint32Array(0);

  /** Ranks by index; sorted again only when hosts came or went, as comparing names is slow. */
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
