/** Opens the form for a limit. It outlives the chart or the alert from which it was opened. */

import { mount, unmount } from 'svelte';
import type { Scope } from './scope';

export interface LimitRequest {
  /** To choose from; the first is chosen. Without any, a name is typed. */
  readonly metrics: readonly string[];
  /** One host offers itself, its labels and all hosts. Without a scope, the hosts are typed. */
  readonly scope?: Scope | undefined;
  /** Whether the scope cannot be changed. */
  readonly isFixed?: boolean;
}

let isOpen = false;

export async function openLimitForm(request: LimitRequest): Promise<void> {
  if (isOpen) return;
  isOpen = true;
  try {
    const [{ default: LimitForm }, { PARTS }] = await Promise.all([
      import('../../components/limits/LimitForm.svelte'),
      import('../settings/part.svelte'),
    ]);
    await Promise.all([PARTS.rules.load(), PARTS.levels.load()]);
    await new Promise<void>((resolve) => {
      const closed = () => {
        void unmount(form);
        resolve();
      };
      const form = mount(LimitForm, { target: document.body, props: { request, closed } });
    });
  } finally {
    isOpen = false;
  }
}
