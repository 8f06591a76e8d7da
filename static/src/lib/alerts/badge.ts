/**
 * Chooses the label and the tone of an alert's badge, for all views. The functions have no side
 * effects.
 */

import type { Tone } from '../../ui/tone';
import { STATUS_TONES } from '../fleet/status';
import type { AlertEntry } from '../generated';
import { STATUS_NAMES } from '../messages/common';
import { statusOfAlert } from './colour';
import { CHECK, CHECKS_HOST, partsOf } from './kinds';

export interface AlertBadge {
  readonly label: string;
  readonly tone: Tone;
}

/** The badge has the status that the alert gives its host, or the state that it gives its check. */
export function badgeOf(alert: AlertEntry): AlertBadge {
  const { host, kind, resource = '' } = alert;
  const status = statusOfAlert(alert);
  if (status === undefined) return { label: 'Recurring', tone: 'unknown' };
  const isDown = host === CHECKS_HOST && kind === 'failed' && partsOf(resource)[0] === CHECK;
  const label = isDown && status === 'critical' ? 'Down' : STATUS_NAMES[status];
  return { label, tone: STATUS_TONES[status] };
}
