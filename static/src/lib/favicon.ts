/** Shows in the browser's tab how urgent things are: in its title and its icon. */

import type { Counts } from './fleet/levels';
import { title } from './messages/app';

const SIZE = 32;

let usualIcon: string | undefined;
let shown = '';

/**
 * Shows how many alerts are open, how many hosts are silent or HIGH, how many checks are down, and which
 * host or check is shown. The icon has room only for the sum of hosts and checks. Unless `isLive`, both
 * say that the figures are old.
 */
export function showInTab(
  counts: Counts,
  openAlerts: number,
  isLive: boolean,
  shownName: string | undefined,
  checksDown: number,
  highLabel?: string,
): void {
  const text = title(counts, openAlerts, isLive, shownName, checksDown, highLabel);
  if (document.title !== text) document.title = text;
  const icon = document.querySelector<HTMLLinkElement>('link[rel="icon"]');
  const sign = iconText(counts.SILENT + counts.HIGH + checksDown, isLive);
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

/** The text on red, or on grey when the figures are old; `undefined` without a canvas. */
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
