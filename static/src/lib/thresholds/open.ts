import { openDialog } from '../open-dialog';
import { PARTS } from '../settings/part.svelte';
import type { Scope } from './target';

export interface ThresholdFormRequest {
  /** To choose from; the first is chosen. Without any, a name is typed. */
  readonly metrics: readonly string[];
  /** One host offers itself, its labels and all hosts. Without a scope, the hosts are typed. */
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
