/** Opens the forms for thresholds from any view. Their code is loaded only when it is needed. */

import { fleet } from '../fleet/fleet.svelte';
import { openDialog } from '../open-dialog';
import { PARTS } from '../settings/part.svelte';
import { isDisk, type Scope } from './target';

export interface ThresholdFormRequest {
  /**
   * The metrics to choose from; the first is preselected. If it is empty, the user types a name.
   */
  readonly metrics: readonly string[];
  /**
   * The hosts that the threshold applies to at first. If this is one host, the form offers that
   * host, each of its labels, and all hosts. If it is absent, the user types a host or a label.
   */
  readonly scope?: Scope | undefined;
  /** Whether the scope cannot be changed. */
  readonly isFixed?: boolean;
}

/** Loads the threshold form, and opens it. */
export async function openThresholdForm(request: ThresholdFormRequest): Promise<void> {
  // Load the settings of rules and levels too, because saving must name their current revisions.
  const [{ default: Form }] = await Promise.all([
    import('../../components/thresholds/ThresholdForm.svelte'),
    PARTS.rules.load(),
    PARTS.levels.load(),
  ]);
  await openDialog(Form, { request });
}

/** Opens the threshold form for `host`, with a choice of its main metrics. */
export const openHostThresholds = (host: string): Promise<void> =>
  openThresholdForm({
    metrics: ['cpu', 'memory', 'swap', ...disksOf(host), 'disk:*', 'load', 'temperature'],
    scope: { kind: 'host', host },
  });

/** Opens the form for the offline alert. `OfflineForm` explains `given`. */
export async function openOfflineForm(given: string | undefined): Promise<void> {
  const [{ default: Form }] = await Promise.all([
    import('../../components/thresholds/OfflineForm.svelte'),
    PARTS.rules.load(),
  ]);
  await openDialog(Form, { given });
}

export const labelsOf = (host = '') => fleet.store.info(fleet.indexOf(host) ?? -1)?.labels ?? {};

/** The metrics of a host's disks, such as `disk:/var`. They are known while the host is shown. */
export const disksOf = (host: string): string[] =>
  fleet.detail(host)?.analysis.resources.flatMap(({ name }) => (isDisk(name) ? name : [])) ?? [];
