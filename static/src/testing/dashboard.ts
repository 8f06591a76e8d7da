/**
 * These helpers open the whole dashboard in happy-dom, with a fake server and a fake clock, and act
 * on it as a user would. Each action advances the clock by half a second before it returns, so
 * tests can inspect the DOM without waiting.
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
  /** Registers API handlers before the dashboard makes its first request. */
  readonly routes?: (api: Api) => void;
  readonly origin?: string;
  readonly hasFirstSteps?: boolean;
}

/** Closes the open dashboard, and fails the test on logged errors or unexpected requests. */
let close: (() => Promise<void>) | undefined;

/**
 * Opens the dashboard at `hash`. A second call within a test acts like a reload, and keeps the
 * browser's storage.
 */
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

  // The dashboard's state lives in its modules, so a fresh start needs fresh modules.
  vi.resetModules();
  await import('../main');
  await pass(1_000);
  return server;
}

/** Advances the fake clock, and waits for dynamic imports. */
export async function pass(timeMs = 500): Promise<void> {
  for (let passedMs = 0; passedMs < timeMs; passedMs += STEP_MS) {
    await vi.advanceTimersByTimeAsync(STEP_MS);
    await vi.dynamicImportSettled();
  }
}

/** Returns the URL's hash, decoded. */
export const hash = (): string => decodeURIComponent(location.hash);

export async function go(address: string): Promise<void> {
  navigate(address);
  await pass();
}

const user = () => userEvent.setup({ delay: null, pointerEventsCheck: 0 });

export async function click(element: Element, heldKey?: 'Shift'): Promise<void> {
  expect(element.closest('details:not([open]) > :not(summary)'), 'it is folded away').toBeNull();
  const input = user();
  if (heldKey) await input.keyboard(`{${heldKey}>}`);
  const link = element.closest('a')?.getAttribute('href');
  await input.click(element);
  // Move the pointer away, because a hovered list freezes its order.
  await input.unhover(element);
  await (link?.startsWith('#') ? go(link) : pass());
}

/** Replaces the text of a field. */
export async function fill(field: Element, text: string): Promise<void> {
  const input = user();
  await input.clear(field);
  if (text !== '') await input.paste(text);
  await pass();
}

/** Types into the focused element. Special keys go in braces, as in `db{Enter}`. */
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

/** Returns the element that matches `selector`, and throws unless there is exactly one. */
export function one(selector: string, scope?: Element): HTMLElement {
  const [first, ...others] = all(selector, scope);
  if (first && others.length === 0) return first;
  throw new Error(`${all(selector, scope).length} elements match ${selector} in: ${text(scope)}`);
}

/** Returns an element's text, with each run of whitespace reduced to one space. */
export const text = (element: Element = document.body): string =>
  element.textContent.replaceAll(/\s+/g, ' ').trim();

/** Returns the label or text of every element that has the ARIA role `role`. */
export const names = (role: string, scope = document.body): string[] =>
  within(scope)
    .queryAllByRole(role)
    .map((element) => element.getAttribute('aria-label') ?? text(element));
