/** Reads the theme's colours and font for canvases, which cannot use style sheets. */

import type { Theme } from './theme.svelte';

/**
 * Reads the colour tokens of a theme. A canvas does not understand every CSS colour syntax, so each
 * token is set as the `color` of a hidden element, and its computed value is read back.
 */
export function readColours<Palette>(
  theme: Theme,
  read: (colour: (token: string) => string, fontFamily: string) => Palette,
): Palette {
  const probe = document.body.appendChild(document.createElement('span'));
  probe.hidden = true;
  probe.style.colorScheme = theme;
  const style = getComputedStyle(probe);
  const palette = read((token) => {
    probe.style.color = `var(--${token})`;
    return style.color;
  }, style.fontFamily);
  probe.remove();
  return palette;
}
