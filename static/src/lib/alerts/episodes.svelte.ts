/**
 * Collects a host's alerts for the time range of its charts. Past alerts are loaded over HTTP, and
 * active ones are live.
 */

import type { Semaphore } from '../charts/semaphore';
import type { AlertEntry } from '../generated';
import { Loader } from '../loader.svelte';
import { readAlert, readAlerts, type AlertQuery } from './api';
import { ActiveByRule } from './by-rule.svelte';
import { earlierEpisodes, latestEpisode, startOf } from './recurrence';

/** The maximum number of alerts to load. A chart could not show more marks distinctly. */
const MAX_EPISODES = 500;

/**
 * The maximum number of recurring alerts whose earlier episodes are loaded. Each of these alerts
 * costs an extra request.
 */
const MAX_RECURRING = 8;

type Range = Pick<AlertQuery, 'from' | 'to'>;

interface Past {
  readonly alerts: readonly AlertEntry[];
  /** The earlier episodes of the recurring alerts. */
  readonly earlier: readonly AlertEntry[];
  readonly hasMore: boolean;
}

async function readPast(query: AlertQuery, semaphore: Semaphore, signal: AbortSignal) {
  const { alerts, next } = await semaphore.run(signal, () => readAlerts(query, signal));
  const recurring = alerts.filter((one) => startOf(one) > one.since_ms).slice(0, MAX_RECURRING);
  const reports = await Promise.all(
    recurring.map(({ id }) => semaphore.run(signal, () => readAlert(id, signal))),
  );
  const earlier = reports.flatMap(({ alert, episodes }) =>
    earlierEpisodes(
      alert,
      episodes.filter(({ id }) => id === alert.id),
    ),
  );
  return { alerts, earlier, hasMore: next !== undefined };
}

export class Episodes {
  #range: Range | undefined = $state.raw();
  readonly #past: Loader<Past, Range>;
  readonly #hostAlerts: ActiveByRule;

  /** `semaphore` limits the concurrent requests, and is shared with the charts. Creates effects. */
  constructor(host: string, semaphore: Semaphore) {
    this.#hostAlerts = new ActiveByRule(() => ({ host }));
    this.#past = new Loader<Past, Range>(() => this.#range, {
      read: (range, signal) =>
        readPast({ ...range, host, state: 'all', limit: MAX_EPISODES }, semaphore, signal),
    });
  }

  readonly active: readonly AlertEntry[] = $derived.by(() => this.#hostAlerts.active);

  /** Changes when an alert is raised, recurs or is cleared, so that past alerts can be reloaded. */
  readonly activeKey: string = $derived(
    this.active.map((alert) => `${alert.id}@${startOf(alert)}`).join(' '),
  );

  /** Past and active alerts; a recurring one has an entry for each episode. */
  readonly all: readonly AlertEntry[] = $derived.by(() => {
    const { alerts = [], earlier = [] } = this.#past.latest ?? {};
    const ended = alerts.filter(({ id }) => !this.active.some((alert) => alert.id === id));
    return [...earlier, ...ended, ...this.active].map(latestEpisode);
  });

  /** Whether the range has older alerts than those in `all`. */
  get hasMore(): boolean {
    return this.#past.latest?.hasMore ?? false;
  }

  /** Why the past alerts could not be loaded. */
  get problem() {
    return this.#past.problem;
  }

  /** Loads the alerts of a range. It reloads them if the range is unchanged. */
  read(range: Range): void {
    this.#range = range;
    this.#past.reload();
  }
}
