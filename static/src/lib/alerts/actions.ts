/** Describes the actions that operators take on alerts: acknowledge, silence and dismiss. */

import type { AlertEntry } from '../generated';
import { openDialog } from '../open-dialog';

export interface AlertAction {
  readonly kind: 'acknowledge' | 'silence';
  /** Empty for a silence of `subject`, or of a host or label that the user names. */
  readonly alerts: readonly AlertEntry[];
  /** The subject of a silence that the user need not name, such as a check. */
  readonly subject?: { readonly host: string; readonly resource?: string };
  /** Whether the form opens to plan maintenance. */
  readonly isMaintenance?: boolean;
  /** The label with which the field for a host or label begins. */
  readonly label?: string;
}

/** Asks whether to stop alerting on a missing item or an unknown list. */
export async function openDismissDialog(host: string, resource: string): Promise<void> {
  const { default: Dialog } = await import('../../components/alerts/DismissDialog.svelte');
  await openDialog(Dialog, { host, resource });
}
