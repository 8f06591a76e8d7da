/** Measures the JavaScript that a browser loads for the whole page. */

import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';

/** The most that all scripts together may take, gzipped, with uPlot and Svelte. */
export const SCRIPT_LIMIT_BYTES = 160 * 1024;

/** The most that the scripts may take which a browser loads before it shows the table. */
export const FIRST_VIEW_LIMIT_BYTES = 90 * 1024;

/**
 * Size of all scripts in `folder` and below, each compressed with gzip.
 *
 * @param {string} folder
 * @returns {Promise<number>}
 */
export async function scriptBytes(folder) {
  const names = await readdir(folder, { recursive: true });
  return gzippedBytes(
    folder,
    names.filter((name) => name.endsWith('.js')),
  );
}

/**
 * The same for the first view: the scripts that index.html runs or preloads, and the worker.
 *
 * @param {string} folder
 * @returns {Promise<number>}
 */
export async function firstViewBytes(folder) {
  const page = await readFile(join(folder, 'index.html'), 'utf8');
  const names = await readdir(folder, { recursive: true });
  const isLoaded = (/** @type {string} */ name) =>
    name.endsWith('.js') && (page.includes(basename(name)) || basename(name).startsWith('worker-'));
  return gzippedBytes(folder, names.filter(isLoaded));
}

/**
 * @param {string} folder
 * @param {string[]} scripts
 */
async function gzippedBytes(folder, scripts) {
  const sizes = await Promise.all(
    scripts.map(async (name) => gzipSync(await readFile(join(folder, name))).length),
  );
  return sizes.reduce((sum, size) => sum + size, 0);
}
