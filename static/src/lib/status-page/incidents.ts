/** Loads the incidents on the status page, and builds the notes that are attached to them. */

import { request } from '../request';
import type { Note, Withdrawal } from './entries';

/** An incident as `status.json` lists it. */
export interface Incident {
  readonly id: string;
  readonly from_ms: number;
  readonly until_ms?: number;
  readonly about: readonly string[];
  /** Whether only a monthly report still lists it. */
  readonly isOlder?: boolean;
}

/** The maximum number of incidents that a form lists. */
const MAX_INCIDENTS = 5;

/** Loads all incidents from the status page at `url`. Throws `RequestError`. */
export async function allIncidents(url: string | undefined): Promise<Incident[]> {
  if (url === undefined) return [];
  const page = await request(`${url}status.json`, { cache: 'no-store' }, fetch);
  const { incidents, older_incidents = [] } = page as {
    incidents: Incident[];
    older_incidents?: Incident[];
  };
  return [...incidents, ...older_incidents.map((one) => ({ ...one, isOlder: true }))];
}

/**
 * Adds the withdrawn incidents, without duplicates, and sorts the newest first. The status page no
 * longer lists a withdrawn incident, so its start time is taken from its id.
 */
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

/** The incidents for a form: ongoing ones first, then the newest. Throws `RequestError`. */
export async function loadIncidents(url: string | undefined): Promise<Incident[]> {
  const incidents = (await allIncidents(url)).filter(({ isOlder }) => !isOlder);
  const hasEnded = ({ until_ms }: Incident) => Number(until_ms !== undefined);
  return incidents.toSorted((a, b) => hasEnded(a) - hasEnded(b)).slice(0, MAX_INCIDENTS);
}

/**
 * Builds a note. Its time is a moment during the incident, by which the status page attaches it if
 * late results take the incident's id away. A note without an incident is an announcement.
 */
export function newNote(text: string, incident: Incident | undefined, nowMs: number): Note {
  const atMs = incident ? (incident.until_ms ?? Math.max(incident.from_ms, nowMs)) : nowMs;
  const at = new Date(atMs).toISOString().replace(/\.\d+Z$/, 'Z');
  return { at, text, ...(incident && { about: incident.about, incident: incident.id }) };
}
