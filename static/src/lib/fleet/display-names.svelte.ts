/** Looks up the display names of hosts and checks. URLs and filters use their plain names. */

import { jobOf } from '../alerts/kinds';
import type { Checks } from '../generated';
import { connection } from '../live/connection.svelte';
import { Loader } from '../loader.svelte';
import { fleet } from './fleet.svelte';

/**
 * A fingerprint of the checks' display names. The names are reloaded only when it changes, which is
 * far less often than the checks' results do.
 */
const fingerprint = $derived(connection.checks.names);

let checks: Loader<Checks> | undefined;
$effect.root(() => {
  checks = new Loader(() => 'checks', { version: () => fingerprint });
});

const checkNames = $derived(
  new Map(checks?.response?.checks.map((check) => [check.name, check.display_name])),
);

/** The host's display name, or else its name. Reactive. */
export function hostTitle(name: string): string {
  const index = fleet.indexOf(name);
  return (index === undefined ? undefined : fleet.store.info(index)?.display_name) ?? name;
}

/** The check's display name, or else its name. Reactive. */
export const checkTitle = (name: string): string =>
  (fingerprint === undefined ? undefined : checkNames.get(name)) ?? jobOf(name) ?? name;
