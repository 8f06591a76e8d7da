/** The states of the items of lists. */

import type { ItemState } from '../generated/ItemState';
import type { Grade } from '../levels';

/** The worst first, as the server orders them. */
export const ITEM_STATES = ['failed', 'warning', 'unknown', 'ok'] as const satisfies ItemState[];

export const isItemState = (text: string | undefined): text is ItemState =>
  ITEM_STATES.some((state) => state === text);

/** A state has the shape and the colour of this grade. */
export const STATE_GRADES: Readonly<Record<ItemState, Grade>> = {
  failed: 'HIGH',
  warning: 'MEDIUM',
  unknown: 'UNKNOWN',
  ok: 'LOW',
};

/** As with the grade of a host, old bad news still counts, and old good news does not. */
export const shownState = (state: ItemState, isFresh: boolean): ItemState =>
  state === 'ok' && !isFresh ? 'unknown' : state;

/** The most items that one answer of the server has. */
export const MAX_IN_FILE = 10_000;
