/** Measures the JavaScript that a browser loads before it shows the table. Later code has no limit. */

import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';

/** The most that these scripts may take, gzipped. */
export const FIRST_VIEW_LIMIT_BYTES = 90 * 1024;

/**
 * The size of the scripts that index.html runs or preloads, and of the worker, each gzipped.
 *
 * @param {string} folder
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
