/**
 * These tests scan the sources for duplicates of the design system: a second table, dialog or menu,
 * or a new font size, colour or breakpoint.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const SOURCES = join(import.meta.dirname, '..');

const files = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' })
  .filter((file) => /\.(svelte|css|ts)$/.test(file) && !/\.test\.|generated|^testing/.test(file))
  .map((file) => [file.replaceAll('\\', '/'), readFileSync(join(SOURCES, file), 'utf8')] as const);

const filesWith = (pattern: RegExp): string[] =>
  files.flatMap(([name, text]) => (pattern.test(text) ? [name] : [])).sort();

it('font sizes are tokens, except where text scales with the screen or a tile', () => {
  const others = filesWith(/font-size: (?!var\(--text|inherit)/);
  expect(others.filter((name) => !/wall/i.test(name) && !name.includes('/map/'))).toEqual([]);
});

it('there are two breakpoints', () => {
  expect(filesWith(/@media[^{]*\((?:(?:min|max)-width|width (?!(?:<=|>) [46]0rem\)))/)).toEqual([]);
});

it('styles take their colours from the tokens', () => {
  const styles = filesWith(/^ +[\w-]+:[^;\n']*#[\da-f]{3,8}\b/m);
  expect(styles).toEqual(['ui/Dialog.svelte', 'ui/tokens.css']);
});

it.each([
  ['table', /<table\b/, 'ui/Table.svelte'],
  ['dialog', /<dialog\b/, 'ui/Dialog.svelte'],
  ['menu', /popovertarget/, 'ui/Menu.svelte'],
  ['place that cancels requests', /new AbortController/, 'lib/loader.svelte.ts'],
])('there is one %s', (_what, pattern, owner) => {
  expect(filesWith(pattern)).toEqual([owner]);
});
