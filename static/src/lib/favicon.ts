/** Shows the fleet's problems in the browser tab's title and icon. */

import { title, type Caveat } from './messages/app';

const SIZE = 32;

let usualIcon: string | undefined;
let shown = '';

/**
 * Shows the number of open alerts in the tab's title and icon. The title also names the host or
 * check whose page is open. With a `caveat`, both show that the number may be wrong.
 */
export function showInTab(openAlerts: number, caveat?: Caveat, shownName?: string): void {
  const isLive = caveat === undefined;
  const text = title(openAlerts, caveat, shownName);
  if (document.title !== text) document.title = text;
  const icon = document.querySelector<HTMLLinkElement>('link[rel="icon"]');
  const sign = iconText(openAlerts, isLive);
  if (icon === null || sign === shown) return;
  shown = sign;
  usualIcon ??= icon.href;
  icon.href = (sign === '' ? undefined : draw(sign, isLive)) ?? usualIcon;
}

/** The text in the icon; empty for the usual icon. */
export function iconText(count: number, isLive: boolean): string {
  if (!isLive) return '?';
  if (count === 0) return '';
  return count < 100 ? String(count) : '99+';
}

/**
 * Draws the icon and returns its data URL, or `undefined` if there is no canvas. The background is
 * red, or grey while the values are stale.
 */
function draw(text: string, isLive: boolean): string | undefined {
  const canvas = document.createElement('canvas');
  canvas.width = SIZE;
  canvas.height = SIZE;
  const context = canvas.getContext('2d');
  if (context === null) return undefined;
  context.fillStyle = isLive ? '#b3261e' : '#5f6b73';
  context.beginPath();
  context.roundRect(0, 0, SIZE, SIZE, 7);
  context.fill();
  context.fillStyle = '#ffffff';
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  context.font = `700 ${text.length < 2 ? 25 : text.length < 3 ? 21 : 15}px sans-serif`;
  context.fillText(text, SIZE / 2, SIZE / 2 + 2);
  return canvas.toDataURL('image/png');
}
