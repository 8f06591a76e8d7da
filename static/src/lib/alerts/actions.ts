/** Describes the actions that operators take on alerts: acknowledge, silence and dismiss. */

import type { AlertEntry } from '../generated';
import { openDialog } from '../open-dialog';

export interface AlertAction {
  readonly kind: 'acknowledge' | 'silence';
  /** Empty when silencing `subject`, or a host or label that the user enters. */
  readonly alerts: readonly AlertEntry[];
  /** The subject of the silence, such as a check, if it is already known. */
  readonly subject?: { readonly host: string; readonly resource?: string };
  /** In place of `subject`: some checks and hosts, and the status page that gets the notice. */
  readonly statusPage?: {
    readonly name: string;
    readonly subjects: readonly NonNullable<AlertAction['subject']>[];
  };
  /** Whether the form opens to plan maintenance. */
  readonly isMaintenance?: boolean;
  /** The label with which the "Host or label" field is prefilled. */
  readonly label?: string;
}

/**
 * Asks whether to stop alerting on an item that has disappeared, such as a drive, or on a list of
 * items that the host no longer reports.
 */
export async function openDismissDialog(host: string, resource: string): Promise<void> {
  const { default: Dialog } = await import('../../components/alerts/DismissDialog.svelte');
  await openDialog(Dialog, { host, resource });
}
