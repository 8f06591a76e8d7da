/**
 * Tracks whether the dashboard is being printed. Charts, the map and long lists read this state,
 * and render themselves for paper.
 */

import { flushSync } from 'svelte';

class Printing {
  /**
   * True from `beforeprint` until `afterprint`. The browser prints as soon as the first event has
   * been handled, so an effect must then draw at once, and not in the next frame.
   */
  isActive = $state(false);

  /** Listens for the browser's print events. */
  start(): void {
    window.addEventListener('beforeprint', () => {
      withLightTheme(() => {
        this.isActive = true;
        flushSync();
      });
    });
    window.addEventListener('afterprint', () => {
      this.isActive = false;
      flushSync();
    });
  }
}

/** Runs `render` under the light theme, so that canvases read the colours for paper. */
function withLightTheme(render: () => void): void {
  const { dataset } = document.documentElement;
  const { theme } = dataset;
  dataset.theme = 'light';
  try {
    render();
  } finally {
    if (theme === undefined) delete dataset.theme;
    else dataset.theme = theme;
  }
}

export const printing = new Printing();
