/** What the dialog of alerts is to do. */

import type { AlertEntry } from '../generated';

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
