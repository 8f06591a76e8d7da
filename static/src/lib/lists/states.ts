/** The states of the items of lists. */

import type { Tone } from '../../ui/tone';
import type { ItemState } from '../generated';

/** The worst first, as the server orders them. */
export const ITEM_STATES = ['failed', 'warning', 'unknown', 'ok'] as const satisfies ItemState[];

export const isItemState = (text: string | undefined): text is ItemState =>
  ITEM_STATES.some((state) => state === text);

export const STATE_TONES: Readonly<Record<ItemState, Tone>> = {
  failed: 'bad',
  warning: 'warning',
  unknown: 'unknown',
  ok: 'good',
};

/** As with the grade of a host, old bad news still counts, and old good news does not. */
export const shownState = (state: ItemState, isFresh: boolean): ItemState =>
  state === 'ok' && !isFresh ? 'unknown' : state;

/** The most items that one answer of the server has. */
export const MAX_IN_FILE = 10_000;
