/**
 * Measures text for layouts that are computed in code: the user's text size, and a text's width.
 */

import { createSubscriber } from 'svelte/reactivity';

/** No event reports a new text size, so an element that is one rem wide is observed instead. */
const subscribe = createSubscriber((update) => {
  const probe = document.createElement('div');
  probe.style.cssText = 'position: absolute; width: 1rem; visibility: hidden';
  document.body.append(probe);
  const observer = new ResizeObserver(update);
  observer.observe(probe);
  return () => {
    observer.disconnect();
    probe.remove();
  };
});

/** Pixels in a rem; reactive. */
export function remPx(): number {
  subscribe();
  return parseFloat(getComputedStyle(document.documentElement).fontSize);
}

let context: CanvasRenderingContext2D | null | undefined;
let family: string | undefined;

/** The width of `text` in rem, at a font size of one rem. */
export function textWidth(text: string, isBold = false): number {
  context ??= document.createElement('canvas').getContext('2d');
  if (context === null) return 0.6 * text.length;
  family ??= getComputedStyle(document.body).fontFamily;
  context.font = `${isBold ? 600 : 400} 16px ${family}`;
  return context.measureText(text).width / 16;
}
