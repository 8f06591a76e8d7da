/**
 * This Vitest environment runs unit tests in plain Node.js, but compiles Svelte as for a browser.
 * In code that is compiled for a server, effects never run.
 *
 * @type {import('vitest/environments').Environment}
 */
export default {
  name: 'client',
  viteEnvironment: 'client',
  setup(global) {
    // Node.js has a `localStorage` of its own, which only warns unless it is given a file.
    const storage = Object.getOwnPropertyDescriptor(global, 'localStorage');
    delete global.localStorage;
    return {
      teardown: () => void (storage && Object.defineProperty(global, 'localStorage', storage)),
    };
  },
};
