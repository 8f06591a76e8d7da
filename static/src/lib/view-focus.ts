/**
 * Moves the focus when one view replaces another.
 *
 * The focused element disappears with the old view, and the browser would start again at the top of
 * the page. If the focused element still exists, such as a link in the navigation, it keeps the
 * focus.
 */

import { tick } from 'svelte';

let isExpected = false;

/** Call this when another view, another host or the sign-in form is about to be shown. */
export function expectNewView(): void {
  isExpected = true;
}

/** Focuses the element with which a new view begins. */
export async function focusNewView(
  element: HTMLElement | null,
  options?: FocusOptions,
): Promise<void> {
  // Wait until the old view has been removed.
  await tick();
  if (!isExpected || element === null) return;
  isExpected = false;
  if (document.activeElement !== null && document.activeElement !== document.body) return;
  if (element.tabIndex < 0) element.tabIndex = -1;
  element.focus(options);
}
