/** The incidents that the status page shows, and the notes that join them. */

import { request } from '../request';
import type { Note, Withdrawal } from './entries';

/** Of `status.json`. */
export interface Incident {
  readonly id: string;
  readonly from_ms: number;
  readonly until_ms?: number;
  readonly about: readonly string[];
}

/** The most that a form offers. */
const MAX_INCIDENTS = 5;

export const statusAddress = (): string => new URL('status/', document.baseURI).href;

/** Throws `RequestError`. */
export async function allIncidents(): Promise<Incident[]> {
  const page = await request(`${statusAddress()}status.json`, { cache: 'no-store' }, fetch);
  return (page as { incidents: Incident[] }).incidents;
}

/** Each incident once, the newest first. Of a withdrawn one, only the time in its id may be known. */
export function withWithdrawn(
  incidents: readonly Incident[],
  withdrawn: readonly Withdrawal[],
): Incident[] {
  const unnamed = withdrawn.map(({ incident: id }) => ({
    id,
    from_ms: Number(id.split('-')[1]),
    about: [],
  }));
  const byId = new Map<string, Incident>([...unnamed, ...incidents].map((one) => [one.id, one]));
  return [...byId.values()].sort((a, b) => b.from_ms - a.from_ms);
}

/** Those that last first, then the newest. Throws `RequestError`. */
export async function loadIncidents(): Promise<Incident[]> {
  const incidents = await allIncidents();
  const hasEnded = ({ until_ms }: Incident) => Number(until_ms !== undefined);
  return incidents.toSorted((a, b) => hasEnded(a) - hasEnded(b)).slice(0, MAX_INCIDENTS);
}

/** A note joins the incident that ran at its time. Without an incident it is an announcement. */
export function newNote(text: string, incident: Incident | undefined, nowMs: number): Note {
  const atMs = incident ? (incident.until_ms ?? Math.max(incident.from_ms, nowMs)) : nowMs;
  const at = new Date(atMs).toISOString().replace(/\.\d+Z$/, 'Z');
  return { at, text, ...(incident && { about: incident.about }) };
}
