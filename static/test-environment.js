/**
 * This Vitest environment runs unit tests in plain Node.js, but compiles Svelte as for a browser.
 * In code that is compiled for a server, effects never run.
 *
 * @type {import('vitest/environments').Environment}
 */
export default {
  name: 'client',
  viteEnvironment: 'client',
  setup: () => ({ teardown: () => undefined }),
};
