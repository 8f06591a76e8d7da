/** Describes one host of the map in text, for the tooltip and for screen readers. */

import type { Alerts } from '../alerts/alerts.svelte';
import { titleOf } from '../fleet/names';
import type { Status } from '../fleet/status';
import type { Store } from '../fleet/store';
import type { Info } from '../generated';
import { alerts as alertCount, silenceMark } from '../messages/alerts';
import { STATUS_NAMES } from '../messages/common';
import { COLUMN_NAMES, hostProblems } from '../messages/table';
import { cellText, labelTexts } from '../table/cells';

const MAX_PROBLEMS = 5;

export interface HostDescription {
  readonly host: string;
  readonly title: string;
  readonly status: Status;
  /** What is wrong; may be empty. */
  readonly problem: string;
  /** Its active alerts; empty without any. */
  readonly alerts: string;
  /** Whether it is silenced; empty without a silence. */
  readonly silence: string;
  readonly metrics: readonly (readonly [name: string, value: string])[];
  readonly labels: readonly string[];
}

export function describeHost(
  index: number,
  info: Info,
  store: Store,
  serverNowMs: number,
  alerts: Pick<Alerts, 'of' | 'countOf' | 'silencesOf'>,
): HostDescription {
  const [count, raised] = [alerts.countOf(info.host), alerts.of(info.host)];
  return {
    host: info.host,
    title: titleOf(info),
    status: store.status(index, serverNowMs),
    problem: hostProblems(store, index, raised, serverNowMs).slice(0, MAX_PROBLEMS).join(', '),
    alerts: count === 0 ? '' : alertCount(count),
    silence: silenceMark(alerts.silencesOf(info.host)),
    metrics: (['usage', 'cpu', 'memory', 'disk', 'load', 'age'] as const)
      .map((column) => [COLUMN_NAMES[column], cellText(store, index, column, serverNowMs)] as const)
      .filter(([, text]) => text !== ''),
    labels: labelTexts(info),
  };
}

/** Joins a description into one sentence. */
export function accessibleLabel({
  title,
  status,
  problem,
  alerts,
  silence,
  metrics,
  labels,
}: HostDescription): string {
  const values = metrics.map((metric) => metric.join(' '));
  return [title, STATUS_NAMES[status], problem, alerts, silence, ...values, ...labels]
    .filter(Boolean)
    .join(', ');
}
