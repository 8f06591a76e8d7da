/** Measures the space for the map on the screen, or on paper while printing. */

import { printing } from '../printing.svelte';
import type { Space } from './layout';

/** The maximum device pixels per CSS pixel. More would look no sharper, but take longer to draw. */
const MAX_SCALE = 3;

/** The margin below the map, and the map's minimum height, in rem. */
const BELOW = 4.25;
const MIN_HEIGHT = 20;

/** The printable area of common paper sizes in CSS pixels, and the scale at which to draw. */
const PAPER = { width: 680, height: 800, scale: 2 } as const;

export interface ScreenSize {
  readonly space: Space;
  /** Device pixels of one CSS pixel. */
  readonly scale: number;
}

const textSizePx = () => parseFloat(getComputedStyle(document.documentElement).fontSize);

function sizeOnPaper(): ScreenSize {
  const { width, height, scale } = PAPER;
  const space = { width: width * scale, height: height * scale, rem: textSizePx() * scale };
  return { space: { ...space, isCoarse: false }, scale };
}

export class MapScreen {
  #sizeOnScreen: ScreenSize | undefined = $state.raw();

  /** The space for the map; `undefined` until it has been measured. */
  readonly size: ScreenSize | undefined = $derived.by(() =>
    printing.isActive ? sizeOnPaper() : this.#sizeOnScreen,
  );

  #frame: HTMLElement | undefined;
  #measured: { readonly space: Space; readonly viewport: number } | undefined;

  /** Attach this to the map's frame to track its size. */
  readonly observeSize = (frame: HTMLElement): (() => void) => {
    this.#frame = frame;
    const measure = () => {
      this.#measure();
    };
    const observer = new ResizeObserver(measure);
    observer.observe(frame);
    window.addEventListener('resize', measure);
    return () => {
      observer.disconnect();
      window.removeEventListener('resize', measure);
    };
  };

  /**
   * Updates the size only when the width, the window's height or the text size changes. A notice
   * that appears above the map must not resize the cells.
   */
  #measure(): void {
    if (this.#frame === undefined || printing.isActive) return;
    const rem = textSizePx();
    const scale = Math.min(MAX_SCALE, window.devicePixelRatio);
    const top = this.#frame.getBoundingClientRect().top + window.scrollY;
    const viewport = window.innerHeight;
    const height = Math.max(MIN_HEIGHT * rem, viewport - top - BELOW * rem);
    const space: Space = {
      width: Math.floor(this.#frame.clientWidth * scale),
      height: Math.floor(height * scale),
      rem: rem * scale,
      isCoarse: window.matchMedia('(pointer: coarse)').matches,
    };
    const before = this.#measured;
    if (
      before?.viewport === viewport &&
      before.space.width === space.width &&
      before.space.rem === space.rem
    ) {
      return;
    }
    this.#measured = { space, viewport };
    this.#sizeOnScreen = { space, scale };
  }
}
