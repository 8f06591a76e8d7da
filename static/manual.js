/**
 * Turns docs/ into modules of the page, so that a hub without internet has its manual.
 * `virtual:manual` lists the pages; each page is a script of its own.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { Marked } from 'marked';

const DOCS = join(import.meta.dirname, '../docs');

export const MANUAL = 'virtual:manual';

/** The pages about everyday jobs come first, then the others by name, then the reference. */
const FIRST = [
  'page',
  'settings',
  'alerts',
  'notifications',
  'checks',
  'status-page',
  'users',
  'sign-in',
  'install',
  'operate',
  'flash-storage',
];

/** @returns {string[]} such as `alerts` and `reference/routes` */
export function pageNames() {
  const files = readdirSync(DOCS, { recursive: true, encoding: 'utf8' });
  const names = files
    .filter((file) => file.endsWith('.md'))
    .map((file) => file.slice(0, -3).replaceAll('\\', '/'));
  const rank = (/** @type {string} */ name) =>
    FIRST.includes(name) ? FIRST.indexOf(name) : FIRST.length + Number(name.includes('/'));
  return names.sort().sort((a, b) => rank(a) - rank(b));
}

const escaped = (/** @type {string} */ text) =>
  text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/**
 * Where a link on the page `name` leads; `undefined` for a file of the sources, which a hub lacks.
 *
 * @param {string} name
 * @param {string} href
 */
function target(name, href) {
  if (/^https?:/.test(href)) return href;
  const [file = '', anchor] = href.split('#');
  const path = file === '' ? `${name}.md` : posix.join(posix.dirname(name), file);
  if (path.startsWith('../') || !path.endsWith('.md')) return undefined;
  return `#/manual/${path.slice(0, -3)}${anchor === undefined ? '' : `?heading=${anchor}`}`;
}

/**
 * A page as HTML that has no style, no script and no HTML of its author. Anchors are those of GitHub.
 *
 * @param {string} name
 * @param {string} [markdown]
 */
export function renderPage(name, markdown = readFileSync(join(DOCS, `${name}.md`), 'utf8')) {
  /** @type {{ text: string, anchor: string, depth: number }[]} */
  const headings = [];
  /** @type {Map<string, number>} */
  const seen = new Map();
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth }) {
        const text = this.parser.parseInline(tokens, this.parser.textRenderer);
        const slug = text
          .toLowerCase()
          .replace(/[^\p{L}\p{N} _-]/gu, '')
          .replaceAll(' ', '-');
        const before = seen.get(slug) ?? 0;
        seen.set(slug, before + 1);
        const anchor = before === 0 ? slug : `${slug}-${before}`;
        headings.push({ text, anchor, depth });
        // The head of the page has the first level.
        const tag = `h${Math.min(6, depth + 1)}`;
        return `<${tag} data-anchor="${anchor}" tabindex="-1">${this.parser.parseInline(tokens)}</${tag}>\n`;
      },
      link({ href, tokens }) {
        const [text, to] = [this.parser.parseInline(tokens), target(name, href)];
        if (to !== undefined) return `<a href="${escaped(to)}">${text}</a>`;
        const file = escaped(posix.join('docs', posix.dirname(name), href.replace(/#.*/, '')));
        return text.includes(posix.basename(file))
          ? text
          : `${text} (<code>${file}</code> in the sources)`;
      },
      image: ({ text }) => escaped(text),
      html: ({ text }) => (text.startsWith('<!--') ? '' : text === '<br>' ? text : escaped(text)),
    },
  });
  // What scrolls sideways must be reachable by keyboard.
  const html = marked
    .parse(markdown, { async: false })
    .replace(/<(pre|table)>/g, '<$1 tabindex="0">');
  return { title: headings[0]?.text ?? name, headings: headings.slice(1), html };
}

/** @returns {import('vite').Plugin} */
export function manual() {
  return {
    name: 'manual',
    resolveId: (id) => (id.startsWith(MANUAL) ? `\0${id}` : undefined),
    load(id) {
      if (id.startsWith(`\0${MANUAL}/`)) {
        return `export default ${JSON.stringify(renderPage(id.slice(MANUAL.length + 2)).html)};`;
      }
      if (id !== `\0${MANUAL}`) return undefined;
      const pages = pageNames().map((name) => {
        const { title, headings } = renderPage(name);
        const load = `() => import(${JSON.stringify(`${MANUAL}/${name}`)})`;
        return `{ ...${JSON.stringify({ name, title, headings })}, load: ${load} }`;
      });
      return `export default [${pages.join(',\n')}];`;
    },
  };
}
