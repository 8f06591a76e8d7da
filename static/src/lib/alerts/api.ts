/** Reads, acknowledges and silences alerts through the API. All requests throw `RequestError`. */

import type {
  AlertEntry,
  AlertList,
  AlertReport,
  NewLabelSilence,
  Silence,
  Silences,
} from '../generated';
import { apiUrl, request, send } from '../request';
import type { AlertSelector } from './list';
import type { Planned } from './plan';

/** The maximum number of alerts in one response. */
export const MAX_ALERTS = 1_000;

export interface AlertQuery extends AlertSelector {
  readonly state: 'active' | 'cleared' | 'all';
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  readonly limit?: number | undefined;
  /** The cursor for the next page: `next` of the previous response. */
  readonly before?: string | undefined;
}

export interface NewSilence extends AlertSelector, Planned {
  readonly host: string;
  readonly for_ms: number;
  readonly by: string;
  readonly reason?: string | undefined;
  readonly batch?: string;
}

export function alertsPath(query: AlertQuery): string {
  const fields = Object.entries(query).filter(([, value]) => value !== undefined);
  const search = new URLSearchParams(fields.map(([name, value]) => [name, String(value)]));
  return `alerts?${search.toString()}`;
}

export async function readAlerts(query: AlertQuery, signal?: AbortSignal): Promise<AlertList> {
  return (await read(alertsPath(query), signal)) as AlertList;
}

export const alertPath = (id: string): string => `alerts/${encodeURIComponent(id)}`;

export async function readAlert(id: string, signal: AbortSignal): Promise<AlertReport> {
  return (await read(alertPath(id), signal)) as AlertReport;
}

/** Reads all active alerts of a rule, page by page. */
export async function readAllActive(rule: AlertSelector): Promise<AlertEntry[]> {
  const all: AlertEntry[] = [];
  let before: string | undefined;
  do {
    const response = await readAlerts({ ...rule, state: 'active', limit: MAX_ALERTS, before });
    all.push(...response.alerts);
    before = response.next;
  } while (before !== undefined);
  return all;
}

export async function acknowledge(id: string, by: string, note?: string): Promise<void> {
  await send('POST', `${alertPath(id)}/acknowledgement`, { by, note });
}

export async function unacknowledge(id: string): Promise<void> {
  await send('DELETE', `${alertPath(id)}/acknowledgement`);
}

export async function silence(wanted: NewSilence): Promise<Silence[]> {
  return [await send<Silence>('POST', 'silences', wanted)];
}

/** Silences each host that has the label now. */
export async function silenceLabel(wanted: NewLabelSilence): Promise<Silence[]> {
  return (await send<Silences>('POST', 'label-silences', wanted)).silences;
}

/** Ends a silence. `by` names the user, and may be empty. */
export async function endSilence(id: string, by: string): Promise<void> {
  const search = by === '' ? '' : `?${new URLSearchParams({ by }).toString()}`;
  await send('DELETE', `silences/${encodeURIComponent(id)}${search}`);
}

const read = (path: string, signal: AbortSignal | null = null) =>
  request(apiUrl(path), { signal }, fetch);
