import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { pageNames, renderPage } from '../../../manual.js';
import { parseHash } from '../route';
import { manualLink } from './link';

const pages = new Map(pageNames().map((name) => [name, renderPage(name)]));

function isBroken(hash: string): boolean {
  const { page = '', query } = parseHash(hash);
  const html = pages.get(page)?.html;
  return !html?.includes(query.heading === undefined ? '' : `data-anchor="${query.heading}"`);
}

it('every link between pages leads to a page and a heading', () => {
  const links = [...pages].flatMap(([name, { html }]) =>
    [...html.matchAll(/href="(#[^"]*)"/g)].map(([, hash = '']) => ({ name, hash })),
  );
  expect(links.length).toBeGreaterThan(100);
  expect(links.filter(({ hash }) => isBroken(hash))).toEqual([]);
});

it('every link of the page into the manual does, too', () => {
  const sources = join(import.meta.dirname, '../..');
  const links = readdirSync(sources, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.(svelte|ts)$/.test(file) && !file.includes('manual'))
    .flatMap((file) => [
      ...readFileSync(join(sources, file), 'utf8').matchAll(
        /manualLink\(\s*'([^']+)'(?:,\s*'([^']+)')?/g,
      ),
    ])
    .map(([, page = '', anchor]) => manualLink(page, anchor));
  expect(links.length).toBeGreaterThan(3);
  expect(links.filter(isBroken)).toEqual([]);
});

it('a page has no HTML of its author, and names files that a hub lacks', () => {
  const markdown =
    '# A `b`\n## C\n## C\n<!-- x -->\n\n<b style="">[d](../../deploy/e) [f](../g.md#h)';
  const { title, headings, html } = renderPage('reference/a', markdown);
  expect([title, ...headings.map(({ anchor }) => anchor)]).toEqual(['A b', 'c', 'c-1']);
  expect(html).not.toMatch(/<b |<!--/);
  expect(html).toContain(
    'd (<code>deploy/e</code> in the sources) <a href="#/manual/g?heading=h">',
  );
});
