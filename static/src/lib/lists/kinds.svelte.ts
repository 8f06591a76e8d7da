/** Loads the kinds of items in the fleet, such as containers and drives, for the navigation. */

import { fleet } from '../fleet/fleet.svelte';
import type { FleetItems } from '../generated';
import { Loader } from '../loader.svelte';
import { link } from '../route.svelte';
import { fleetKinds, titleOf } from './kinds';

export interface KindLink {
  readonly kind: string;
  readonly title: string;
  readonly href: string;
}

/** Limits reloads, because the server counts every item of the fleet for each response. */
const MIN_RELOAD_MS = 5_000;

/** Returns a reactive function with the kinds that exist. Creates effects: call it during setup. */
export function loadKindLinks(): () => readonly KindLink[] {
  const counts = new Loader<FleetItems>(() => 'items?limit=0&state=failed', {
    version: () => fleet.itemsVersion || undefined,
    minReloadMs: MIN_RELOAD_MS,
  });
  const links = $derived(
    fleetKinds(counts.response?.kinds ?? []).map((one) => ({
      kind: one.kind,
      title: titleOf(one),
      href: link('items', { kind: one.kind }),
    })),
  );
  return () => links;
}
