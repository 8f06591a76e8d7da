/**
 * This module adds the browser features that the dashboard needs and happy-dom lacks. It does no
 * layout or drawing.
 */

import { vi } from 'vitest';
import { Receiver } from '../lib/live/receiver';
import type { FromWorker, ToWorker } from '../lib/live/worker-messages';

/** Every element reports this size. */
const WIDTH_PX = 1280;
const HEIGHT_PX = 800;

/** Replaces the web worker, and runs its code on the main thread. */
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

/** Replaces `ResizeObserver`, and reports the fixed size once for each element. */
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

/** Navigates to another hash, as clicking a link would. */
export function navigate(address: string | URL): void {
  const intent = { hashChange: true, navigationType: 'push', destination: { url: address } };
  const event = Object.assign(new Event('navigate', { cancelable: true }), intent);
  if (!navigation.dispatchEvent(event)) return;
  history.pushState(null, '', address);
  setTimeout(() => window.dispatchEvent(new HashChangeEvent('hashchange')));
}

/**
 * Installs the replacements. Returns a function that removes the listeners which the dashboard has
 * added to the window and the document since.
 */
export function emulateBrowser(): () => void {
  // The virtual list needs a layout and the charts need a canvas, so both are mocked.
  vi.doMock('virtua/svelte', async () => ({
    WindowVirtualizer: (await import('./AllLines.svelte')).default,
  }));
  vi.doMock('../lib/charts/plot.svelte', async (original) => ({
    ...(await original<object>()),
    plot: () => () => undefined,
  }));
  vi.stubGlobal('navigation', Object.assign(new EventTarget(), { navigate }));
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
  // Unlike a browser, happy-dom also fires `hashchange` for `pushState` and `replaceState`, and
  // does so on the real clock. Suppress those events.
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
