/** Describes the actions that operators take on alerts: acknowledge, silence and dismiss. */

import type { AlertEntry } from '../generated';
import { openDialog } from '../open-dialog';
import type { Subject } from './subjects';

export interface AlertAction {
  readonly kind: 'acknowledge' | 'silence';
  /** Empty when silencing what the user picks. */
  readonly alerts: readonly AlertEntry[];
  /** What is picked at first. */
  readonly subjects?: readonly Subject[];
  /** The name of the only status page that gets the notice. */
  readonly statusPage?: string;
  /** Whether the form opens to plan maintenance. */
  readonly isMaintenance?: boolean;
}

/**
 * Asks whether to stop alerting on an item that has disappeared, such as a drive, or on a list of
 * items that the host no longer reports.
 */
export async function openDismissDialog(host: string, resource: string): Promise<void> {
  const { default: Dialog } = await import('../../components/alerts/DismissDialog.svelte');
  await openDialog(Dialog, { host, resource });
}
