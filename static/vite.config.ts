/**
 * This file configures the dashboard's build, its development server, and its unit and component
 * tests.
 */

import { readdir, rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import { svelte } from '@sveltejs/vite-plugin-svelte';
import type { Plugin } from 'vite';
import { defineConfig } from 'vitest/config';
import { DOCS, MANUAL, manual } from './manual.js';
import { FIRST_VIEW_LIMIT_BYTES, firstViewBytes } from './script-size.js';

/** The running web server to which `npm run dev` forwards API requests. */
const apiHost = process.env.API_HOST ?? 'http://127.0.0.1:8888';

/**
 * Empties the output directory before a build, except for its `.gitignore`, which Vite's own
 * cleanup would delete. That file keeps the directory in git, so that the web server can be built
 * without Node.js.
 */
function emptyOutputButIgnoreFile(): Plugin {
  let dir = '';
  return {
    name: 'empty-output-but-ignore-file',
    apply: 'build',
    configResolved(config) {
      dir = resolve(config.root, config.build.outDir);
    },
    async buildStart() {
      const names = await readdir(dir).catch(() => []);
      const old = names.filter((name) => name !== '.gitignore');
      await Promise.all(old.map((name) => rm(resolve(dir, name), { recursive: true })));
    },
  };
}

/**
 * Fails the build if the first view's scripts exceed the limit, so that the dashboard stays quick
 * to load.
 */
function keepScriptsSmall(): Plugin {
  let dir = '';
  return {
    name: 'keep-scripts-small',
    apply: 'build',
    configResolved(config) {
      dir = resolve(config.root, config.build.outDir);
    },
    async writeBundle() {
      const kibibytes = (count: number) => `${(count / 1024).toFixed(1)} KiB`;
      const bytes = await firstViewBytes(dir);
      const size = `the scripts of the first view take ${kibibytes(bytes)} gzipped`;
      if (bytes > FIRST_VIEW_LIMIT_BYTES) {
        this.error(`${size}; the limit is ${kibibytes(FIRST_VIEW_LIMIT_BYTES)}`);
      }
      this.info(size);
    },
  };
}

/** The module that starts the worker. It runs first, and depends on no other script. */
const START = resolve(import.meta.dirname, 'src/start.ts');

/** Inserts the script that contains `START` before all other scripts in index.html. */
function startFirst(): Plugin {
  return {
    name: 'start-first',
    apply: 'build',
    transformIndexHtml: {
      order: 'post',
      handler(_html, { bundle }) {
        const start = Object.values(bundle ?? {}).find(
          (one) => one.type === 'chunk' && one.moduleIds.includes(START),
        );
        if (start === undefined) throw new Error(`no script has ${START}`);
        const attrs = { type: 'module', crossorigin: true, src: `./${start.fileName}` };
        return [{ tag: 'script', attrs, injectTo: 'head-prepend' }];
      },
    },
  };
}

const LOADED_APART = [
  'uPlot.esm',
  MANUAL,
  'docs/images/',
  'views/Manual.svelte',
  'components/manual/',
  ...['manual/search', 'manual/terms', 'minisearch', 'stemmer'],
];

export default defineConfig({
  // Relative URLs let the same bundle work under any base path behind a reverse proxy.
  base: './',
  plugins: [svelte(), manual(), startFirst(), emptyOutputButIgnoreFile(), keepScriptsSmall()],
  build: {
    target: 'es2022',
    emptyOutDir: false,
    // The target browsers need no polyfill. Inlined assets would need a looser content security
    // policy.
    modulePreload: { polyfill: false },
    assetsInlineLimit: 0,
    // Raised for the manual's search text, which is the largest script.
    chunkSizeWarningLimit: 900,
    // The first view is one script, and all other views share a second one, because many small
    // scripts compress badly. uPlot is separate, and the large manual is loaded page by page.
    rolldownOptions: {
      output: {
        codeSplitting: {
          groups: [
            { name: 'start', test: (id) => id === START, priority: 3 },
            { name: 'first', tags: ['$initial'], priority: 2 },
            {
              name: 'views',
              test: (id) => !LOADED_APART.some((part) => id.includes(part)),
              priority: 1,
            },
          ],
        },
      },
    },
  },
  worker: { format: 'es' },
  server: {
    fs: { allow: ['.', DOCS] },
    proxy: {
      '/ws': { target: apiHost, ws: true, changeOrigin: true, rewriteWsOrigin: true },
      '/api': apiHost,
      '/healthz': apiHost,
      '/readyz': apiHost,
    },
  },
  // The tests need Svelte's runtime for browsers, not the one for servers.
  resolve: process.env.VITEST ? { conditions: ['browser'] } : {},
  test: {
    // The timeout is long, because the tests also run on busy hosts.
    testTimeout: 60_000,
    // Starting a new worker for each file would take ten times as long as the tests themselves.
    isolate: false,
    // By default Vitest leaves one core idle, which is half of a two-core host.
    maxWorkers: '100%',
    setupFiles: 'src/test-setup.ts',
    projects: [
      {
        extends: true,
        test: {
          name: 'unit',
          include: ['src/{lib,ui}/**/*.test.ts'],
          environment: './test-environment.js',
        },
      },
      {
        extends: true,
        test: {
          name: 'components',
          include: ['src/**/*.test.ts'],
          exclude: ['src/{lib,ui}/**'],
          environment: 'happy-dom',
          setupFiles: 'src/testing/setup.ts',
        },
      },
    ],
  },
});
