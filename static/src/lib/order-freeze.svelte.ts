/**
 * Freezes the order of a list while the pointer or the keyboard focus is in it, so that a row does
 * not move away just before it is clicked.
 */

/**
 * How long the order stays frozen after the pointer leaves. On a touch screen, the click arrives
 * only after the pointer has left the list.
 */
const AFTER_LEAVING_MS = 500;

/**
 * The order is released after this long without input, so that a pointer that rests on the list
 * does not freeze a wall display for days.
 */
const IDLE_MS = 300_000;

type Device = 'pointer' | 'keyboard';

export class OrderFreeze {
  isFrozen = $state(false);
  readonly #inside = { pointer: false, keyboard: false };
  #release: ReturnType<typeof setTimeout> | undefined;

  /** Attach this to a list to freeze its order while a pointer is inside. */
  readonly byPointer = (list: HTMLElement): (() => void) => {
    const use = () => {
      this.#use('pointer');
    };
    const leave = () => {
      this.#leave('pointer');
    };
    // Not `pointerenter`: a list may appear under a resting pointer before its order is known.
    return listen(list, { pointerdown: use, pointermove: use, pointerleave: leave }, leave);
  };

  /** Attach this to a list to freeze its order while the keyboard focus is inside. */
  readonly byKeyboard = (list: HTMLElement): (() => void) => {
    const use = () => {
      this.#use('keyboard');
    };
    const leave = () => {
      this.#leave('keyboard');
    };
    const focusin = ({ target }: Event) => {
      // Ignore the invisible focus that a mouse click leaves behind.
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
 * Keeps every item of `listed` in its position, even one that `sorted` no longer has, and appends
 * new items. `sorted` is the list as it would be without freezing, and supplies each item's newest
 * state.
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

/** A sorted list that can be frozen. It remembers the order in which it was last displayed. */
export class FreezableList<Item> {
  readonly #keyOf: (item: Item) => string;
  #listed: readonly Item[] = [];
  #request = '';

  constructor(keyOf: (item: Item) => string) {
    this.#keyOf = keyOf;
  }

  /**
   * Returns the items in display order: `sorted`, unless the list is frozen. `request` identifies
   * the sort order and the filter; when the user changes either, even a frozen list is sorted
   * again.
   */
  next(sorted: readonly Item[], request: string, isFrozen: boolean): readonly Item[] {
    const keepsOrder = isFrozen && request === this.#request;
    this.#request = request;
    this.#listed = keepsOrder ? frozenOrder(this.#listed, sorted, this.#keyOf) : sorted;
    return this.#listed;
  }
}
