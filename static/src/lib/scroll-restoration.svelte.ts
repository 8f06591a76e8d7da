/** Restores the scroll position and the focus when the user returns to a fleet view. */

import { untrack } from 'svelte';
import type { FleetView } from './route';
import { route } from './route.svelte';
import { focusNewView } from './view-focus';

interface Visit {
  /**
   * Identifies the list's filter and order. The scroll position is restored only if they are
   * unchanged.
   */
  list: string;
  scrollY: number;
  focusedId: string;
}

/**
 * How many frames to wait for the list to reach its former height. The wait needs a limit, because
 * the list may have become shorter.
 */
const MAX_FRAMES = 30;

const visits: Partial<Record<FleetView, Visit>> = {};

function currentList(): string {
  const { q, sort, order, group } = route.query;
  return JSON.stringify([q, sort, order, group]);
}

/**
 * Call this during a view's setup. The focus returns to the control that had it, if that control
 * has an id. Otherwise it goes to `list`. `atFirstVisit` runs when there is no position to restore.
 */
export function restoreScrollPosition(
  view: FleetView,
  list: () => HTMLElement,
  atFirstVisit?: () => void,
): void {
  const visit = { list: untrack(currentList), scrollY: 0, focusedId: '' };
  const last = visits[view]?.list === visit.list ? visits[view] : undefined;
  visits[view] = visit;

  $effect(() => {
    if (route.view === view) visit.list = currentList();
  });

  $effect(() => {
    const record = () => {
      // Ignore the next view, which scrolls and takes the focus before this one is unmounted.
      if (route.view !== view) return;
      visit.scrollY = window.scrollY;
      visit.focusedId = document.activeElement?.id ?? '';
    };
    const events = ['scroll', 'focusin', 'click', 'keydown'];
    for (const type of events) window.addEventListener(type, record, true);

    const focused = last?.focusedId ? document.getElementById(last.focusedId) : null;
    void focusNewView(focused ?? untrack(list), { preventScroll: true });

    let frames = 0;
    let request = requestAnimationFrame(function scrollBack() {
      const maxScrollY = document.documentElement.scrollHeight - window.innerHeight;
      frames += 1;
      if (last === undefined) atFirstVisit?.();
      else if (maxScrollY + 1 >= last.scrollY || frames > MAX_FRAMES)
        window.scrollTo(0, last.scrollY);
      else request = requestAnimationFrame(scrollBack);
    });
    return () => {
      cancelAnimationFrame(request);
      for (const type of events) window.removeEventListener(type, record, true);
    };
  });
}
