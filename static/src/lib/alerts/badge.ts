/**
 * Chooses the label and the tone of an alert's badge, for all views. The functions have no side
 * effects.
 */

import type { Tone } from '../../ui/tone';
import { STATUS_TONES } from '../fleet/status';
import type { AlertEntry } from '../generated';
import { STATUS_NAMES } from '../messages/common';
import { statusOfAlert } from './colour';
import {
  CERTIFICATE,
  CHECK,
  CUT_OFF,
  HUB_CERTIFICATE,
  HUB_DISK,
  LIST,
  partsOf,
  SHARED_NAME,
} from './kinds';

export interface AlertBadge {
  readonly label: string;
  readonly tone: Tone;
}

/** The badge has the status that the alert gives its host, or a more exact word such as Down. */
export function badgeOf(alert: AlertEntry): AlertBadge {
  const status = statusOfAlert(alert);
  if (status === undefined) return { label: 'Recurring', tone: 'unknown' };
  const tone = STATUS_TONES[status];
  return { label: exactWord(alert, tone) ?? STATUS_NAMES[status], tone };
}

function exactWord({ kind, resource = '', item }: AlertEntry, tone: Tone): string | undefined {
  const [family] = partsOf(resource);
  if (kind === 'pipeline') return 'Down';
  if (kind === 'missing') return 'Overdue';
  if (kind !== 'failed') return undefined;
  if (family === CERTIFICATE || (family === HUB_CERTIFICATE && !item?.problem)) return 'Expiring';
  if (family === LIST) return 'Unknown';
  if (tone === 'warning' || family === SHARED_NAME || family === HUB_DISK) return undefined;
  return family === CHECK || family === CUT_OFF ? 'Down' : 'Failed';
}
