/** The incidents that the status page shows, and the notes that join them. */

import { request } from '../request';
import type { Note } from './entries';

/** Of `status.json`. */
export interface Incident {
  readonly id: string;
  readonly from_ms: number;
  readonly until_ms?: number;
  readonly about: readonly string[];
}

/** The most that a form offers. */
const MOST_INCIDENTS = 5;

export const statusAddress = (): string => new URL('status/', document.baseURI).href;

/** Those that last first, then the newest. Throws `RequestError`. */
export async function loadIncidents(): Promise<Incident[]> {
  const page = await request(`${statusAddress()}status.json`, { cache: 'no-store' }, fetch);
  const { incidents } = page as { incidents: Incident[] };
  const hasEnded = ({ until_ms }: Incident) => Number(until_ms !== undefined);
  return incidents.toSorted((a, b) => hasEnded(a) - hasEnded(b)).slice(0, MOST_INCIDENTS);
}

/** A note joins the incident that ran at its time. Without an incident it is an announcement. */
export function newNote(text: string, incident: Incident | undefined, nowMs: number): Note {
  const atMs = incident ? (incident.until_ms ?? Math.max(incident.from_ms, nowMs)) : nowMs;
  const at = new Date(atMs).toISOString().replace(/\.\d+Z$/, 'Z');
  return { at, text, ...(incident && { about: incident.about }) };
}
