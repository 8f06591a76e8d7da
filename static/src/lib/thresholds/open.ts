/** Opens the threshold form from any view. Its code is loaded only when it is needed. */

import { openDialog } from '../open-dialog';
import { PARTS } from '../settings/part.svelte';
import type { Scope } from './target';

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
