/** Opens the form for a limit. It outlives the chart or the alert from which it was opened. */

import { mount, unmount } from 'svelte';
import type { LimitRequest } from './request';

let isOpen = false;

export async function openLimitForm(request: LimitRequest): Promise<void> {
  if (isOpen) return;
  isOpen = true;
  try {
    const { default: LimitForm, load } = await import('../../components/limits/LimitForm.svelte');
    await load();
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
