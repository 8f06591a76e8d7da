/**
 * Chooses the label and the tone of an alert's badge, for all views. The functions have no side
 * effects.
 */

import { GRADE_TONES, type Tone } from '../../ui/tone';
import type { AlertEntry } from '../generated';
import { LEVEL_NAMES } from '../messages/common';
import { levelOfAlert } from './colour';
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
import { isDormant } from './recurrence';

export interface AlertBadge {
  readonly label: string;
  readonly tone: Tone;
}

/**
 * Only alerts about metrics are High or Medium. The badges of other alerts say Down, Failed,
 * Offline and so on.
 */
export function badgeOf(alert: AlertEntry): AlertBadge {
  if (isDormant(alert)) return { label: 'Recurring', tone: 'unknown' };
  const level = levelOfAlert(alert) ?? 'MEDIUM';
  const tone = level === 'HIGH' ? 'bad' : 'warning';
  const [family] = partsOf(alert.resource ?? '');
  switch (alert.kind) {
    case 'level':
    case 'flapping':
    case 'filling':
    case 'unusual':
      return { label: LEVEL_NAMES[level], tone: GRADE_TONES[level] };
    case 'silent':
    case 'stopped':
      return { label: 'Offline', tone: 'bad' };
    case 'pipeline':
      return { label: 'Down', tone: 'bad' };
    case 'missing':
      return { label: 'Overdue', tone };
    case 'failed':
      if (family === CERTIFICATE || family === HUB_CERTIFICATE) return { label: 'Expiring', tone };
      if (family === LIST) return { label: 'Unknown', tone: 'warning' };
      if (tone === 'warning' || family === SHARED_NAME || family === HUB_DISK) break;
      return { label: family === CHECK || family === CUT_OFF ? 'Down' : 'Failed', tone };
    default:
  }
  return { label: 'Warning', tone };
}
