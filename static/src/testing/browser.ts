/** Adds to happy-dom what the dashboard expects of a browser. Nothing is laid out or drawn. */

import { vi } from 'vitest';
import { Receiver } from '../lib/live/receiver';
import type { FromWorker, ToWorker } from '../lib/live/worker-messages';

/** The size of every element. */
const WIDTH_PX = 1280;
const HEIGHT_PX = 800;

/** Runs the worker's code in the page. */
class InlineWorker {
  onmessage: ((event: { data: FromWorker }) => void) | undefined;
  readonly #receiver = new Receiver((message) => {
    const data = structuredClone(message);
    queueMicrotask(() => this.onmessage?.({ data }));
  });

  postMessage(message: ToWorker): void {
    queueMicrotask(() => {
      this.#receiver.receive(message);
    });
  }
}

/** Reports each element's size once. */
class FixedSizeObserver implements ResizeObserver {
  readonly #report: ResizeObserverCallback;

  constructor(report: ResizeObserverCallback) {
    this.#report = report;
  }

  observe(target: Element): void {
    const entry = { target, contentRect: new DOMRect(0, 0, WIDTH_PX, HEIGHT_PX) };
    queueMicrotask(() => {
      this.#report([entry as ResizeObserverEntry], this);
    });
  }

  unobserve = () => undefined;
  disconnect = () => undefined;
}

function togglePopover(panel: Element, isOpen: boolean): void {
  panel.toggleAttribute('data-open', isOpen);
  const newState = isOpen ? 'open' : 'closed';
  panel.dispatchEvent(Object.assign(new Event('beforetoggle'), { newState }));
}

function toggleOnClick({ target }: Event): void {
  const id = (target as Element).closest('[popovertarget]')?.getAttribute('popovertarget');
  const panel = id ? document.getElementById(id) : null;
  if (panel) togglePopover(panel, !panel.hasAttribute('data-open'));
}

/** Goes to another hash, as by a link. */
export function navigate(address: string | URL): void {
  history.pushState(null, '', address);
  setTimeout(() => window.dispatchEvent(new HashChangeEvent('hashchange')));
}

/** Returns a function that removes the listeners which the page has added to window and document. */
export function emulateBrowser(): () => void {
  // These need a layout and a canvas.
  vi.doMock('virtua/svelte', async () => ({
    WindowVirtualizer: (await import('./AllLines.svelte')).default,
  }));
  vi.doMock('../lib/charts/plot.svelte', async (original) => ({
    ...(await original<object>()),
    plot: () => () => undefined,
  }));
  vi.stubGlobal('Worker', InlineWorker);
  vi.stubGlobal('ResizeObserver', FixedSizeObserver);
  document.documentElement.style.fontSize = '16px';
  Object.defineProperties(HTMLElement.prototype, {
    clientWidth: { value: WIDTH_PX, configurable: true },
    clientHeight: { value: HEIGHT_PX, configurable: true },
  });
  HTMLElement.prototype.hidePopover = function () {
    togglePopover(this, false);
  };
  // Svelte finds the chosen option by `:checked`, which happy-dom matches only on inputs.
  Object.assign(HTMLSelectElement.prototype, {
    querySelector(this: HTMLSelectElement, selector: string) {
      const chosen = this.options[this.selectedIndex] ?? null;
      return selector === ':checked' ? chosen : (this.querySelectorAll(selector)[0] ?? null);
    },
  });

  const spies = [window, document].map(
    (target: EventTarget) => [target, vi.spyOn(target, 'addEventListener')] as const,
  );
  document.addEventListener('click', toggleOnClick);
  // Unlike a browser, happy-dom also reports `pushState` and `replaceState`, and on the real clock.
  window.addEventListener('hashchange', (event) => {
    if (event.newURL !== '') event.stopImmediatePropagation();
  });
  location.replace = navigate;
  return () => {
    for (const [target, spy] of spies) {
      for (const call of spy.mock.calls) target.removeEventListener(...call);
      spy.mockRestore();
    }
  };
}
