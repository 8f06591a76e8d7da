/** Shows the form for a limit. It outlives the chart or the alert from which it was opened. */

import { mount, unmount } from 'svelte';
import LimitForm from '../../components/limits/LimitForm.svelte';
import { PARTS } from '../settings/part.svelte';
import type { LimitRequest } from './request';

let isOpen = false;

export async function showLimitForm(request: LimitRequest): Promise<void> {
  if (isOpen) return;
  isOpen = true;
  // Saving needs their revisions.
  await Promise.all([PARTS.rules.load(), PARTS.levels.load()]);
  const closed = () => {
    isOpen = false;
    void unmount(form);
  };
  const form = mount(LimitForm, { target: document.body, props: { request, closed } });
}
