/** Defines the states of the items in lists, and their tones. */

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

/**
 * The state to show. Unless `isFresh`, OK becomes unknown, but a problem is still shown. Hosts are
 * treated in the same way.
 */
export const shownState = (state: ItemState, isFresh: boolean): ItemState =>
  state === 'ok' && !isFresh ? 'unknown' : state;

/** The maximum number of items in one response, and so in a CSV download. */
export const MAX_IN_FILE = 10_000;
