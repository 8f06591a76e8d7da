/**
 * This module measures the JavaScript that a browser must load before it can show the host table.
 * The build fails if that exceeds the limit. Code that is loaded later has no limit.
 */

import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';

/** The maximum total size of the first view's scripts, gzipped. */
export const FIRST_VIEW_LIMIT_BYTES = 92 * 1024;

/**
 * Adds up the gzipped sizes of the worker and of the scripts that index.html runs or preloads.
 *
 * @param {string} dir
 * @returns {Promise<number>}
 */
export async function firstViewBytes(dir) {
  const page = await readFile(join(dir, 'index.html'), 'utf8');
  const names = await readdir(dir, { recursive: true });
  const isLoaded = (/** @type {string} */ name) =>
    name.endsWith('.js') && (page.includes(basename(name)) || basename(name).startsWith('worker-'));
  const sizes = await Promise.all(
    names.filter(isLoaded).map(async (name) => gzipSync(await readFile(join(dir, name))).length),
  );
  return sizes.reduce((sum, size) => sum + size, 0);
}
