import { readdir, rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import { svelte } from '@sveltejs/vite-plugin-svelte';
import type { Plugin } from 'vite';
import { defineConfig } from 'vitest/config';
import { DOCS, MANUAL, manual } from './manual.js';
import { FIRST_VIEW_LIMIT_BYTES, firstViewBytes } from './script-size.js';

/** Where `npm run dev` finds the API: any running server. */
const apiHost = process.env.API_HOST ?? 'http://127.0.0.1:8888';

/**
 * Empties the output folder before a build, except for its ignore file. That file keeps the folder in
 * git, so that the server builds without Node.js; Vite's own clean-up would delete it.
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

/** Fails a build whose first view is larger than the limit, so that the page stays quick to load. */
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

/** The first script to run; it needs none of the others. */
const START = resolve(import.meta.dirname, 'src/start.ts');

/** Puts the script with `START` before all others in the page. */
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
  // Relative addresses, so that the same bundle works under any base path behind a proxy.
  base: './',
  plugins: [svelte(), manual(), startFirst(), emptyOutputButIgnoreFile(), keepScriptsSmall()],
  build: {
    target: 'es2022',
    emptyOutDir: false,
    // No browser of the target needs the polyfill, and inlined assets would need a wider policy.
    modulePreload: { polyfill: false },
    assetsInlineLimit: 0,
    // The text for the manual's search is the largest script.
    chunkSizeWarningLimit: 900,
    // One script for the first view, one for all others, and uPlot: many small ones compress badly.
    // The manual is large, and is loaded page by page.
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
    // Long, because the tests also run on busy machines.
    testTimeout: 60_000,
    // A new worker for each file takes ten times as long as the tests.
    isolate: false,
    // By default one core stays idle, which is half of a small machine.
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
