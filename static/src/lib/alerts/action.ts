/** What the dialog of alerts is to do. */

import type { AlertEntry } from '../generated/AlertEntry';

export interface AlertAction {
  readonly kind: 'acknowledge' | 'silence';
  /** Empty when the user names what to silence. */
  readonly alerts: readonly AlertEntry[];
  /** Whether they come from the buttons above the list, whose selection is then used up. */
  readonly isBulk?: boolean;
  /** The subject of a silence that the user need not name, such as a check. */
  readonly subject?: { readonly host: string; readonly resource?: string };
  /** Whether the form opens to plan maintenance. */
  readonly isMaintenance?: boolean;
  /** What the user names. */
  readonly target?: 'host' | 'label';
  /** The text with which its field begins. */
  readonly text?: string | undefined;
}
