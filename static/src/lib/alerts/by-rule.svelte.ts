/**
 * Collects all active alerts of one "rule", which here means those with a given host, resource and
 * kind (see `AlertSelector`). The WebSocket lists only the newest alerts, so when there are more,
 * the rule's alerts are loaded over HTTP.
 */

import type { AlertEntry, AlertList } from '../generated';
import { Loader } from '../loader.svelte';
import { alerts } from './alerts.svelte';
import { alertsPath, MAX_ALERTS } from './api';
import { isOfRule, type AlertSelector } from './list';

/** Limits reloads, because with so many alerts the list changes all the time. */
const REFRESH_MS = 3_000;

export class ActiveByRule extends Loader<AlertList> {
  readonly #rule: () => AlertSelector;

  /** Creates effects: call it during setup. */
  constructor(rule: () => AlertSelector) {
    const path = () => {
      const { host, resource, kind } = rule();
      if (alerts.areAllListed || (host ?? resource ?? kind) === undefined) return undefined;
      return alertsPath({ host, resource, kind, state: 'active', limit: MAX_ALERTS });
    };
    super(path, { version: () => alerts.active, minReloadMs: REFRESH_MS });
    this.#rule = rule;
  }

  /**
   * The rule's alerts. Alerts from the WebSocket are live; alerts loaded over HTTP may be a few
   * seconds old.
   */
  readonly active: readonly AlertEntry[] = $derived.by(() => {
    const rule = this.#rule();
    const listed = alerts.active.filter((alert) => isOfRule(alert, rule));
    if (this.response === undefined) return listed;
    // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced as a whole
    const ids = new Set(listed.map(({ id }) => id));
    return [...listed, ...this.response.alerts.filter(({ id }) => !ids.has(id))];
  });

  /** Whether `active` has all alerts of the rule. */
  get isComplete(): boolean {
    return alerts.areAllListed || (this.response !== undefined && this.response.next === undefined);
  }
}
