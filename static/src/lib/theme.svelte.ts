/** Chooses the light or dark theme: the system's, unless the URL or the user selects another. */

import { printing } from './printing.svelte';
import { parseHash } from './route';
import { route } from './route.svelte';
import { loadChoice, storeChoice } from './storage';

export type Theme = 'light' | 'dark';

const themeOf = (text: string | undefined) =>
  text === 'light' || text === 'dark' ? text : undefined;

/** Colours of a chart's line and of the area under it. */
export interface ChartColours {
  readonly line: string;
  readonly area: string;
}

class ThemeChoice {
  #system: Theme = $state('light');
  #chosen: Theme | undefined = $state();
  /** The colours of sparklines. Canvases cannot use style sheets. */
  sparkline: ChartColours = $state.raw({ line: '#000', area: '#0000' });

  get current(): Theme {
    return this.#chosen ?? this.#system;
  }

  /** The theme in which charts and the map are drawn. Paper is always light. */
  get forCanvas(): Theme {
    return printing.isActive ? 'light' : this.current;
  }

  /** Reads the user's choice, and follows the theme of the system. */
  start(): void {
    const dark = window.matchMedia('(prefers-color-scheme: dark)');
    this.#system = dark.matches ? 'dark' : 'light';
    dark.addEventListener('change', () => {
      this.#system = dark.matches ? 'dark' : 'light';
      this.#show();
    });
    this.#chosen = themeOf(loadChoice('theme'));
    // A theme from the URL is not stored; it lasts until the dashboard is closed.
    const readAddress = () => {
      this.#chosen = themeOf(parseHash(location.hash).query.theme) ?? this.#chosen;
    };
    window.addEventListener('hashchange', () => {
      const before = this.#chosen;
      readAddress();
      if (this.#chosen !== before) this.#show();
    });
    readAddress();
    this.#show();
  }

  toggle(): void {
    const next = this.current === 'dark' ? 'light' : 'dark';
    // Switching to the system's theme clears the stored choice.
    this.#chosen = next === this.#system ? undefined : next;
    storeChoice('theme', this.#chosen);
    if (route.query.theme !== undefined) route.change({ theme: undefined }, 'replace');
    this.#show();
  }

  #show(): void {
    const root = document.documentElement;
    if (this.#chosen === undefined) delete root.dataset.theme;
    else root.dataset.theme = this.#chosen;
    const style = getComputedStyle(root);
    this.sparkline = {
      line: style.getPropertyValue('--chart-low'),
      area: style.getPropertyValue('--chart-low-area'),
    };
  }
}

export const theme = new ThemeChoice();
