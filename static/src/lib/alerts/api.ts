/** Requests about alerts: reads them, acknowledges them, and silences hosts. */

import type { AlertEntry } from '../generated/AlertEntry';
import type { AlertList } from '../generated/AlertList';
import type { AlertReport } from '../generated/AlertReport';
import type { NewLabelSilence } from '../generated/NewLabelSilence';
import { apiAddress, request, RequestError } from '../request';
import type { Rule } from './list';
import type { Planned } from './plan';

/** The most that one answer can hold. */
export const MAX_ALERTS = 1_000;

export interface Question extends Rule {
  readonly state: 'active' | 'cleared' | 'all';
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  readonly limit?: number | undefined;
  /** Continues an earlier answer: its `next`. */
  readonly before?: string | undefined;
}

export interface NewSilence extends Rule, Planned {
  readonly host: string;
  readonly for_ms: number;
  readonly by: string;
  readonly reason?: string | undefined;
}

/** Why a request failed: the error of the server, or nothing when it could not be reached. */
export class AlertsError extends Error {
  override readonly name = 'AlertsError';
  readonly sentence: string | undefined;

  constructor(sentence: string | undefined) {
    super(sentence);
    this.sentence = sentence;
  }
}

export async function readAlerts(question: Question, signal?: AbortSignal): Promise<AlertList> {
  const fields = Object.entries(question).filter(([, value]) => value !== undefined);
  const search = new URLSearchParams(fields.map(([name, value]) => [name, String(value)]));
  return (await send('GET', `alerts?${search.toString()}`, undefined, signal)) as AlertList;
}

export const alertPath = (id: string): string => `alerts/${encodeURIComponent(id)}`;

export async function readAlert(id: string, signal: AbortSignal): Promise<AlertReport> {
  return (await send('GET', alertPath(id), undefined, signal)) as AlertReport;
}

/** All active alerts of a rule, however many answers that takes. */
export async function readAllActive(rule: Rule): Promise<AlertEntry[]> {
  const all: AlertEntry[] = [];
  let before: string | undefined;
  do {
    const answer = await readAlerts({ ...rule, state: 'active', limit: MAX_ALERTS, before });
    all.push(...answer.alerts);
    before = answer.next;
  } while (before !== undefined);
  return all;
}

export async function acknowledge(id: string, by: string, note?: string): Promise<void> {
  await send('POST', `alerts/${encodeURIComponent(id)}/acknowledgement`, { by, note });
}

export async function silence(wanted: NewSilence): Promise<void> {
  await send('POST', 'silences', wanted);
}

/** Silences each host that has the label now. */
export async function silenceLabel(wanted: NewLabelSilence): Promise<void> {
  await send('POST', 'label-silences', wanted);
}

/** Ends a silence in the name of `by`, unless that is empty. */
export async function endSilence(id: string, by: string): Promise<void> {
  const search = by === '' ? '' : `?${new URLSearchParams({ by }).toString()}`;
  await send('DELETE', `silences/${encodeURIComponent(id)}${search}`);
}

async function send(
  method: string,
  path: string,
  body?: unknown,
  signal?: AbortSignal,
): Promise<unknown> {
  const options = {
    method,
    ...(signal !== undefined && { signal }),
    ...(body !== undefined && {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    }),
  };
  try {
    return await request(apiAddress(path), options, fetch);
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    throw new AlertsError(
      error.status === undefined ? undefined : (error.sentence ?? error.message),
    );
  }
}
