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
   * For a host, the user chooses that host, one of its labels, or all. If absent, they type a
   * scope.
   */
  readonly scope?: Scope | undefined;
  /** Whether the scope cannot be changed. */
  readonly isFixed?: boolean;
}

/** Loads the threshold form, and opens it. */
export async function openThresholdForm(request: ThresholdFormRequest): Promise<void> {
  // Saving needs the revisions of both parts.
  const [{ default: Form }] = await Promise.all([
    import('../../components/thresholds/ThresholdForm.svelte'),
    PARTS.rules.load(),
    PARTS.levels.load(),
  ]);
  await openDialog(Form, { request });
}
