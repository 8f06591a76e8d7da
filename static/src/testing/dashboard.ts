/**
 * Opens the whole dashboard in happy-dom, with a fake server and a fake clock. Each action returns when
 * the page has had half a second of that clock, so tests read the page without waiting.
 */

import { screen, within } from '@testing-library/dom';
import { userEvent } from '@testing-library/user-event';
import { expect, onTestFinished, vi } from 'vitest';
import type { Login } from '../lib/generated';
import type { Api } from './api';
import { emulateBrowser, navigate } from './browser';
import { HOSTS, LOGINS, NOW_MS } from './fixtures';
import { Server, type State } from './server';

export { screen, within };

const STEP_MS = 100;

interface Options extends State {
  readonly login?: Login;
  /** Adds handlers before the first request. */
  readonly routes?: (api: Api) => void;
  readonly origin?: string;
  readonly hasFirstSteps?: boolean;
}

/** Closes the page that is open. */
let close: (() => Promise<void>) | undefined;

/** Loads the page at `hash`. Within a test, a second call keeps the browser's storage, as a reload does. */
export async function open(hash: string, options: Options = {}): Promise<Server> {
  const { login = LOGINS.anybody, routes, origin = 'http://localhost', hasFirstSteps } = options;
  if (close) await close();
  else {
    localStorage.clear();
    onTestFinished(() => close?.());
  }
  if (!hasFirstSteps) localStorage.setItem('resources.first-steps', 'hidden');
  location.href = `${origin}/${hash}`;
  document.body.innerHTML = '<div id="page"></div>';

  vi.useFakeTimers({ now: NOW_MS });
  const removeListeners = emulateBrowser();
  const errors = vi.spyOn(console, 'error');
  const server = new Server({ hosts: HOSTS, ...options });
  server.api.login = login;
  routes?.(server.api);
  vi.stubGlobal('fetch', server.api.fetch.bind(server.api));
  vi.stubGlobal('WebSocket', function () {
    return server.connect();
  });
  close = async () => {
    close = undefined;
    await vi.dynamicImportSettled();
    const logged = [...new Set(errors.mock.calls.map(String))];
    removeListeners();
    vi.clearAllTimers();
    vi.useRealTimers();
    errors.mockRestore();
    expect({ logged, unexpected: server.api.unexpected }).toEqual({ logged: [], unexpected: [] });
  };

  // Modules hold the state of a page.
  vi.resetModules();
  await import('../main');
  await pass(1_000);
  return server;
}

/** Lets time pass for the page. */
export async function pass(timeMs = 500): Promise<void> {
  for (let passedMs = 0; passedMs < timeMs; passedMs += STEP_MS) {
    await vi.advanceTimersByTimeAsync(STEP_MS);
    await vi.dynamicImportSettled();
  }
}

/** The decoded address. */
export const hash = (): string => decodeURIComponent(location.hash);

export async function go(address: string): Promise<void> {
  navigate(address);
  await pass();
}

const user = () => userEvent.setup({ delay: null, pointerEventsCheck: 0 });

export async function click(element: Element, heldKey?: 'Shift'): Promise<void> {
  expect(element.closest('details:not([open]) > :not(summary)'), 'it is folded away').toBeNull();
  const hands = user();
  if (heldKey) await hands.keyboard(`{${heldKey}>}`);
  const link = element.closest('a')?.getAttribute('href');
  await hands.click(element);
  // A pointer in a list would keep its rows in their places.
  await hands.unhover(element);
  await (link?.startsWith('#') ? go(link) : pass());
}

/** Replaces the text of a field. */
export async function fill(field: Element, text: string): Promise<void> {
  const hands = user();
  await hands.clear(field);
  if (text !== '') await hands.paste(text);
  await pass();
}

/** Types into what has the focus, with keys in braces: `db{Enter}`. */
export async function press(keys: string): Promise<void> {
  await user().keyboard(keys);
  await pass();
}

export async function choose(select: HTMLElement, name: string): Promise<void> {
  await user().selectOptions(select, within(select).getByRole('option', { name }));
  await pass();
}

type Name = string | RegExp;

export const button = (name: Name, scope = document.body): HTMLElement =>
  within(scope).getByRole('button', { name });

export const link = (name: Name, scope = document.body): HTMLElement =>
  within(scope).getByRole('link', { name });

export const field = (label: Name): HTMLInputElement => screen.getByLabelText(label);

export const dialog = (): HTMLElement => screen.getByRole('dialog');

export const submit = (): Promise<void> => click(one('button[type=submit]', dialog()));

export const all = (selector: string, scope: Element = document.body): HTMLElement[] => [
  ...scope.querySelectorAll<HTMLElement>(selector),
];

/** The only element that matches. */
export function one(selector: string, scope?: Element): HTMLElement {
  const [first, ...others] = all(selector, scope);
  if (first && others.length === 0) return first;
  throw new Error(`${all(selector, scope).length} elements match ${selector} in: ${text(scope)}`);
}

/** The words in an element, with single plain spaces. */
export const text = (element: Element = document.body): string =>
  element.textContent.replaceAll(/\s+/g, ' ').trim();

/** The names of all controls or headings with a role. */
export const names = (role: string, scope = document.body): string[] =>
  within(scope)
    .queryAllByRole(role)
    .map((element) => element.getAttribute('aria-label') ?? text(element));
