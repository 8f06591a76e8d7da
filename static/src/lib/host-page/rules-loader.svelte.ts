/** Keeps the alert rules of one host up to date. */

import { clock } from '../clock.svelte';
import type { HostRules, RuleText } from '../generated';
import { Loader } from '../loader.svelte';

/**
 * The polling interval. The server does not push rules, and the observer may load changed rules at
 * any time.
 */
const RELOAD_MS = 20_000;

/**
 * How long to poll quickly after a threshold was edited, or while a new host has no rules yet. In
 * both cases the observer is about to report the host's rules.
 */
const SOON_MS = 5_000;
const SOON_RELOAD_MS = 500;

/**
 * When the user last changed a threshold, by `performance.now()`. Charts then reload their rules.
 */
export const thresholdsChanged = $state({ atMs: -Infinity });

export class RulesLoader extends Loader<HostRules> {
  /** Loads nothing while `host` returns `undefined`. Creates effects: call it during setup. */
  constructor(host: () => string | undefined) {
    const openedMs = performance.now();
    // Replaced below, because `this` cannot be used before `super` has returned.
    let isUnreported = () => false;
    super(
      () => {
        const name = host();
        return name && `hosts/${encodeURIComponent(name)}/rules`;
      },
      {
        minReloadMs: SOON_RELOAD_MS,
        version: () => {
          const sinceMs = Math.max(thresholdsChanged.atMs, isUnreported() ? openedMs : -Infinity);
          const isSoon = performance.now() - sinceMs < SOON_MS;
          return Math.floor(clock.nowMs / (isSoon ? SOON_RELOAD_MS : RELOAD_MS));
        },
      },
    );
    isUnreported = () => this.response !== undefined && this.response.timestamp_ms === undefined;
  }

  readonly rules: readonly RuleText[] = $derived(this.response?.rules ?? []);
}
