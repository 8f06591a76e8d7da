import type { LimitRequest } from './request';

/** Loads the form for a limit, and opens it. */
export async function openLimitForm(request: LimitRequest): Promise<void> {
  const { showLimitForm } = await import('./show');
  await showLimitForm(request);
}
