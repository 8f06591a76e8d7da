/**
 * Stands in for the observer: it publishes alerts, acknowledgements and heartbeats as a real one
 * does.
 */

import { Publisher } from './bus.mjs';
import { stillMeasures } from './hosts.mjs';
import { startAll, until } from './programs.mjs';
import { brokerUrl } from './shared.mjs';

const MINUTE_MS = 60_000;
const HEARTBEAT_EVERY_MS = 15_000;

/** The conditions that `alertsOf` assigns to hosts in turn. */
const CONDITIONS = [
  { kind: 'level', resource: 'cpu', level: 'HIGH', percentage: 96.2 },
  { kind: 'level', resource: 'disk:/', level: 'HIGH', percentage: 93 },
  { kind: 'silent' },
  { kind: 'level', resource: 'memory', level: 'MEDIUM', percentage: 84.5 },
  { kind: 'flapping', resource: 'cpu', level: 'MEDIUM', percentage: 61 },
  { kind: 'clock' },
];

/**
 * One alert for each of `hosts`. The first began seven minutes ago, and each further one seven
 * minutes earlier.
 */
export const alertsOf = (hosts) =>
  hosts.map((host, i) => ({
    host,
    ...CONDITIONS[i % CONDITIONS.length],
    since_ms: Date.now() - (i + 1) * 7 * MINUTE_MS,
  }));

/** Starts a server that knows `hosts` and gets its alerts from an `Observer`. */
export async function startObserved(stage, virtualHost, hosts) {
  const url = brokerUrl(virtualHost);
  const server = stage.keep(await startAll({ brokerUrl: url, args: ['--host', 'this-machine'] }));
  const publisher = stage.keep(await Publisher.connect(url));
  await publisher.measures(stillMeasures(hosts));
  const observer = stage.keep(new Observer(publisher, server.url));
  await observer.live();
  return { server, observer };
}

/** The maximum number of alerts in one response of the API. */
const MAX_LISTED = 1_000;

export class Observer {
  #publisher;
  #server;
  #active = new Map();
  #ids = 0;
  #heartbeats;

  /** Publishes with `publisher`, and queries the web server at `url` for what has arrived. */
  constructor(publisher, url) {
    this.#publisher = publisher;
    this.#server = url;
  }

  /** Sends heartbeats from now on. `targets` has the state of the notification channels. */
  async live(targets = []) {
    this.stop();
    const sign = () => this.#publisher.heartbeat({ every_ms: HEARTBEAT_EVERY_MS, targets });
    this.#heartbeats = setInterval(sign, HEARTBEAT_EVERY_MS);
    await sign();
  }

  /** Sends a last heartbeat, which expires immediately. */
  async die() {
    this.stop();
    await this.#publisher.heartbeat({ every_ms: 1, targets: [] });
  }

  stop() {
    clearInterval(this.#heartbeats);
  }

  /** Raises alerts; returns their ids. */
  async raise(alerts) {
    const raised = alerts.map((alert) => {
      const since_ms = alert.since_ms ?? Date.now();
      this.#ids += 1;
      return { id: `alert-${this.#ids}`, since_ms, timestamp_ms: since_ms, ...alert };
    });
    for (const alert of raised) this.#active.set(alert.id, alert);
    await this.#publisher.events(
      'alert',
      raised.map((alert) => ({ ...alert, state: 'raised' })),
    );
    return raised.map(({ id }) => id);
  }

  async clear(ids, timestamp_ms = Date.now(), reason = undefined) {
    const end = { state: 'cleared', timestamp_ms, reason };
    const cleared = ids.map((id) => ({ ...this.#active.get(id), ...end }));
    for (const id of ids) this.#active.delete(id);
    await this.#publisher.events('alert', cleared);
  }

  /** Publishes the acknowledgement of an active alert. */
  async acknowledge(id, { by, note, at_ms = Date.now() }) {
    const { host } = this.#active.get(id);
    const acknowledgement = { id, host, by, timestamp_ms: at_ms, ...(note && { note }) };
    await this.#publisher.events('acknowledgement', [acknowledgement]);
  }

  /** Clears all active alerts, ends all silences, and then raises `alerts`. */
  async reset(alerts) {
    await this.clear([...this.#active.keys()]);
    for (const { id } of await this.silences()) {
      await fetch(new URL(`api/v1/silences/${id}`, this.#server), { method: 'DELETE' });
    }
    await until(async () => (await this.silences()).length === 0);
    const ids = await this.raise(alerts);
    await this.isKnown();
    return ids;
  }

  /** Waits until the server knows which alerts are active. */
  async isKnown() {
    await until(async () => {
      const { alerts } = await this.#ask(`alerts?limit=${MAX_LISTED}`);
      const expected = Math.min(MAX_LISTED, this.#active.size);
      return alerts.length === expected && alerts.every(({ id }) => this.#active.has(id));
    });
  }

  async silences() {
    return (await this.#ask('silences')).silences;
  }

  async #ask(path) {
    return (await fetch(new URL(`api/v1/${path}`, this.#server))).json();
  }
}
