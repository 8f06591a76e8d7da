import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { chapters, DOCS, moved, pageNames, renderPage } from '../../../manual.js';
import { parseHash } from '../route';
import { manualLink } from './link';
import { movedLink } from './moved';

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

it('every link of the dashboard into the manual does, too', () => {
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
  const { headings, html } = renderPage('reference/a', markdown);
  expect(headings.map(({ anchor }) => anchor)).toEqual(['a-b', 'c', 'c-1']);
  expect(html).not.toMatch(/<b |<!--/);
  expect(html).toContain(
    'd (<code>deploy/e</code> in the sources) <a href="#/manual/g?heading=h">',
  );
});

it('the table of contents lists every page once', () => {
  const listed = chapters().flatMap((chapter) => chapter.pages.map(({ name }) => name));
  expect([...listed, 'README'].sort()).toEqual(pageNames());
});

it('every former address leads to a page and a heading, and hides none', () => {
  const table = moved();
  const former = Object.keys(table).map((key) => key.split('#') as [string, string?]);
  expect(former.length).toBeGreaterThan(10);
  expect(former.filter((one) => isBroken(movedLink(table, ...one) ?? ''))).toEqual([]);
  expect(former.filter((one) => !isBroken(manualLink(...one)))).toEqual([]);
});

it('a moved heading wins over its moved page, whose other headings move with it', () => {
  const table = { old: 'new', 'old#a': 'other#b', 'kept#c': 'other' };
  expect(movedLink(table, 'old', 'a')).toBe('#/manual/other?heading=b');
  expect(movedLink(table, 'old', 'z')).toBe('#/manual/new?heading=z');
  expect(movedLink(table, 'kept', 'c')).toBe('#/manual/other');
  expect([movedLink(table, 'kept'), movedLink(table, 'constructor')]).toEqual([
    undefined,
    undefined,
  ]);
});

it('every image is shown with its size, and all of them stay small', () => {
  const written = [...pages.keys()].flatMap(
    (name) => readFileSync(join(DOCS, `${name}.md`), 'utf8').match(/^!\[/gm) ?? [],
  );
  const shown = [...pages.values()].flatMap(
    ({ html }) => html.match(/<img loading="lazy" width="\d{3,4}" height="\d{2,4}"/g) ?? [],
  );
  expect(shown.length).toBeGreaterThan(10);
  expect(shown).toHaveLength(written.length);

  // The images are embedded in every program that serves the dashboard.
  const images = join(DOCS, 'images');
  const sizes = readdirSync(images).map((name) => statSync(join(images, name)).size);
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(700_000);
});
