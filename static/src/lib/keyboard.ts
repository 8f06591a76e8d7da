/** Recognises keyboard shortcuts, and moves through the rows of a list by keyboard. */

export interface ListPosition {
  /** The index of the selected row; −1 for none. */
  readonly position: number;
  readonly count: number;
  /** How many rows Page Up and Page Down move. */
  readonly page: number;
}

/** The row to which `key` leads; `undefined` for other keys. */
export function step(key: string, { position, count, page }: ListPosition): number | undefined {
  if (count === 0) return undefined;
  const targets: Readonly<Record<string, number>> = {
    ArrowDown: position < 0 ? 0 : position + 1,
    ArrowUp: position < 0 ? 0 : position - 1,
    PageDown: position < 0 ? 0 : position + page,
    PageUp: position - page,
    Home: 0,
    End: count - 1,
  };
  const next = Object.hasOwn(targets, key) ? targets[key] : undefined;
  return next === undefined ? undefined : Math.min(count - 1, Math.max(0, next));
}

/**
 * Whether a key counts as a shortcut: pressed without Ctrl, Meta or Alt, outside fields and
 * dialogs.
 */
export function isShortcut({ ctrlKey, metaKey, altKey, target }: KeyboardEvent): boolean {
  const isTaken = target instanceof Element && target.closest('input, select, textarea, dialog');
  return !(ctrlKey || metaKey || altKey || isTaken);
}
