/**
 * Freezes the order of a list while the pointer or the keyboard focus is in it, so that a row does
 * not move away just before it is clicked.
 */

/** A finger has already left the list when its click arrives. */
const AFTER_LEAVING_MS = 500;

/** A pointer left lying in the list must not keep the order of a wall screen for days. */
const IDLE_MS = 300_000;

type Device = 'pointer' | 'keyboard';

export class OrderFreeze {
  isFrozen = $state(false);
  readonly #inside = { pointer: false, keyboard: false };
  #release: ReturnType<typeof setTimeout> | undefined;

  /** Attach it to a list to hold its order while a pointer is inside. */
  readonly byPointer = (list: HTMLElement): (() => void) => {
    const use = () => {
      this.#use('pointer');
    };
    const leave = () => {
      this.#leave('pointer');
    };
    return listen(list, { pointerenter: use, pointermove: use, pointerleave: leave }, leave);
  };

  /** Attach it to a list to hold its order while the keyboard focus is inside. */
  readonly byKeyboard = (list: HTMLElement): (() => void) => {
    const use = () => {
      this.#use('keyboard');
    };
    const leave = () => {
      this.#leave('keyboard');
    };
    const focusin = ({ target }: Event) => {
      // A mouse click moves the focus here too, where it stays unnoticed.
      if ((target as Element).matches(':focus-visible')) use();
    };
    const focusout = (event: Event) => {
      if (!list.contains((event as FocusEvent).relatedTarget as Node | null)) leave();
    };
    return listen(list, { keydown: use, focusin, focusout }, leave);
  };

  #use(device: Device): void {
    this.#inside[device] = true;
    this.isFrozen = true;
    this.#releaseAfter(IDLE_MS);
  }

  #leave(device: Device): void {
    if (!this.#inside[device]) return;
    this.#inside[device] = false;
    if (!this.#inside.pointer && !this.#inside.keyboard) this.#releaseAfter(AFTER_LEAVING_MS);
  }

  #releaseAfter(waitMs: number): void {
    clearTimeout(this.#release);
    this.#release = setTimeout(() => {
      this.isFrozen = false;
    }, waitMs);
  }
}

/** Listens until the returned function is called, which also runs `end`. */
function listen(
  target: EventTarget,
  listeners: Readonly<Record<string, (event: Event) => void>>,
  end: () => void,
): () => void {
  const all = Object.entries(listeners);
  for (const [type, listener] of all) target.addEventListener(type, listener);
  return () => {
    for (const [type, listener] of all) target.removeEventListener(type, listener);
    end();
  };
}

/**
 * Every item of `listed` keeps its place, even if it no longer belongs there; new ones come last.
 * `sorted` is the list as it would be now, with the newest state of each item.
 */
export function frozenOrder<Item>(
  listed: readonly Item[],
  sorted: readonly Item[],
  keyOf: (item: Item) => string,
): Item[] {
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- lives for this call only
  const newest = new Map(sorted.map((item) => [keyOf(item), item]));
  const kept = listed.map((item) => {
    const key = keyOf(item);
    const current = newest.get(key) ?? item;
    newest.delete(key);
    return current;
  });
  return [...kept, ...newest.values()];
}

/** A sorted list that can be held: it remembers the order in which it was listed last. */
export class FreezableList<Item> {
  readonly #keyOf: (item: Item) => string;
  #listed: readonly Item[] = [];
  #request = '';

  constructor(keyOf: (item: Item) => string) {
    this.#keyOf = keyOf;
  }

  /**
   * The items in the order to list them in: `sorted`, unless the order is held. `request` names the
   * sorting and the filter; when the user changes them, the list follows at once.
   */
  next(sorted: readonly Item[], request: string, isFrozen: boolean): readonly Item[] {
    const keepsOrder = isFrozen && request === this.#request;
    this.#request = request;
    this.#listed = keepsOrder ? frozenOrder(this.#listed, sorted, this.#keyOf) : sorted;
    return this.#listed;
  }
}
