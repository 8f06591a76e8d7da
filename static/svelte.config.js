/** This file configures the Svelte compiler. Every component uses runes. */

/** @type {import('@sveltejs/vite-plugin-svelte').SvelteConfig} */
export default {
  // Nothing reads the version that Svelte would otherwise store in `window.__svelte`.
  compilerOptions: { runes: true, discloseVersion: false },
};
