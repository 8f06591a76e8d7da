/**
 * This Vite plugin compiles the manual in docs/ into the dashboard, so that it is available on a
 * hub without internet access. The module `virtual:manual` lists the pages. Each page, and the text
 * for the search, becomes a separate script that is loaded on demand.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { Marked } from 'marked';

export const DOCS = join(import.meta.dirname, '../docs');

export const MANUAL = 'virtual:manual';
const PAGE = `${MANUAL}/page/`;
const SECTIONS = `${MANUAL}/sections`;

/** The page that holds the table of contents. The manual opens on it. */
const HOME = 'README';

const read = (/** @type {string} */ file) => readFileSync(join(DOCS, file), 'utf8');

/** @returns {string[]} the names of all pages, such as `alerts` and `reference/routes` */
export const pageNames = () =>
  readdirSync(DOCS, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.md'))
    .map((file) => file.slice(0, -3).replaceAll('\\', '/'))
    .sort();

/**
 * Parses the table of contents: each `## Chapter` heading with its lines of the form
 * `- [Title](page.md): summary`.
 */
export function chapters() {
  const parts = read(`${HOME}.md`).split(/^## /m).slice(1);
  return parts.map((part) => ({
    title: part.slice(0, part.indexOf('\n')),
    pages: [...part.matchAll(/^- \[(.+?)\]\(([\w/-]+)\.md\):? *(.*)/gm)].map(
      ([, title = '', name = '', summary = '']) => ({ name, title, summary }),
    ),
  }));
}

/** @returns {Record<string, string>} the new `page` or `page#anchor` for each old address */
export const moved = () => JSON.parse(read('moved.json'));

const escaped = (/** @type {string} */ text) =>
  text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/** @type {Record<string, string>} */
const ENTITIES = { amp: '&', lt: '<', gt: '>', quot: '"' };

const plainText = (/** @type {string} */ html) =>
  html
    .replace(/<\/t[dh]>\s*<t[dh][^>]*>/g, ' · ')
    .replace(/<br>|<\/tr>/g, ' ')
    .replace(/<[^>]*>/g, '')
    .replace(/&(?:#(\d+)|(\w+));/g, (all, code, name) =>
      code ? String.fromCodePoint(Number(code)) : (ENTITIES[name] ?? all),
    )
    .replace(/\s+/g, ' ')
    .trim();

/**
 * Resolves a link on the page `name` to an address in the dashboard. A link to a source file gives
 * `undefined`, because a hub does not have the sources.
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
 * Reads the width and height of an SVG or WebP image. The page reserves that space, so that the
 * text does not move when the image loads.
 *
 * @param {string} path
 */
function imageSize(path) {
  const bytes = readFileSync(join(DOCS, path));
  const viewBox = /viewBox="0 0 (\d+) (\d+)"/.exec(bytes.toString('latin1'));
  if (viewBox) return viewBox.slice(1).map(Number);
  const format = bytes.toString('latin1', 8, 16);
  if (format === 'WEBPVP8X') return [24, 27].map((at) => bytes.readUIntLE(at, 3) + 1);
  if (format === 'WEBPVP8 ') return [26, 28].map((at) => bytes.readUInt16LE(at) & 0x3fff);
  throw new Error(`docs/${path} has no readable size: use lossy WebP, or SVG with a viewBox`);
}

/**
 * Renders a page as HTML without styles or scripts, and escapes raw HTML in the Markdown. Headings
 * get the same anchors as on GitHub, and the `src` of an image is its path in docs/. A comment
 * `<!-- search: words -->` below a heading adds search keywords for that section.
 *
 * @param {string} name
 * @param {string} [markdown]
 */
export function renderPage(name, markdown = read(`${name}.md`)) {
  /** @type {{ text: string, anchor: string, depth: number, keywords: string }[]} */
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
        headings.push({ text, anchor, depth, keywords: '' });
        // The dashboard's header has the `h1`, so every heading moves down one level.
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
      image({ href, text }) {
        const path = posix.join(posix.dirname(name), href);
        if (!existsSync(join(DOCS, path))) return escaped(text);
        const [width, height] = imageSize(path);
        return `<img loading="lazy" width="${width}" height="${height}" alt="${escaped(text)}" src="${path}">`;
      },
      html({ text }) {
        const [heading, keywords] = [headings.at(-1), /^<!-- search: (.*) -->/.exec(text)?.[1]];
        if (heading && keywords) heading.keywords = keywords;
        return text.startsWith('<!--') ? '' : text === '<br>' ? text : escaped(text);
      },
    },
  });
  // Code blocks and tables can scroll sideways, so they must be focusable by keyboard.
  const html = marked
    .parse(markdown, { async: false })
    .replace(/<(pre|table)>/g, '<$1 tabindex="0">');
  return { headings, html };
}

/** Matches an entry in a guide's "Common problems" section, which starts with a bold symptom. */
const PROBLEM = /<li><strong>(.*?)<\/strong>(.*?)<\/li>/gs;

/** @returns {import('./src/lib/manual/search').Section[]} the sections that the search indexes */
export function sections() {
  const listed = chapters().flatMap(({ pages }) => pages);
  const names = pageNames().filter((name) => name !== HOME);
  return names.flatMap((page) => {
    const { headings, html } = renderPage(page);
    const bodies = html.split(/<h\d data-anchor.*?<\/h\d>/).slice(1);
    const entry = listed.find(({ name }) => name === page);
    const title = headings[0]?.text ?? page;
    const isGenerated = read(`${page}.md`).startsWith('<!-- Generated');
    return headings.flatMap(({ text: heading, anchor, keywords }, i) => {
      const body = bodies[i] ?? '';
      const section = {
        page,
        title,
        anchor,
        heading,
        keywords,
        text: plainText(body),
        isGenerated,
      };
      if (i === 0)
        return { ...section, anchor: '', keywords: `${keywords} ${entry?.summary ?? ''}` };
      const problems = heading === 'Common problems' ? [...body.matchAll(PROBLEM)] : [];
      if (problems.length === 0) return section;
      return problems.map(([, lead = '', rest = '']) => ({
        ...section,
        heading: plainText(lead).replace(/\.$/, ''),
        text: plainText(rest).replace(/^, /, ''),
      }));
    });
  });
}

/** Generates the module for one page. It imports the images, so that Vite bundles them. */
function pageModule(/** @type {string} */ name) {
  const { headings, html } = renderPage(name);
  const parts = html.split(/(?<=<img [^>]* src=")([^"]+)/);
  const imports = parts.map((path, i) =>
    i % 2 ? `import image${i} from ${JSON.stringify(join(DOCS, path))};` : '',
  );
  const joined = parts.map((part, i) => (i % 2 ? `image${i}` : JSON.stringify(part))).join(' + ');
  return `${imports.join('')}
    export const headings = ${JSON.stringify(headings, ['text', 'anchor', 'depth'])};
    export const html = ${joined};`;
}

function indexModule() {
  const pages = pageNames().map((name) => `['${name}', () => import('${PAGE}${name}')]`);
  const navigation = JSON.stringify(chapters(), ['title', 'pages', 'name']);
  return `export const home = '${HOME}';
    export const chapters = ${navigation};
    export const moved = ${JSON.stringify(moved())};
    export const pages = new Map([${pages.join(',')}]);
    export const loadSections = () => import('${SECTIONS}');`;
}

/** @returns {import('vite').Plugin} */
export function manual() {
  return {
    name: 'manual',
    resolveId: (id) => (id.startsWith(MANUAL) ? `\0${id}` : undefined),
    load(id) {
      if (id === `\0${MANUAL}`) return indexModule();
      if (id === `\0${SECTIONS}`) return `export default ${JSON.stringify(sections())};`;
      return id.startsWith(`\0${PAGE}`) ? pageModule(id.slice(PAGE.length + 1)) : undefined;
    },
  };
}
