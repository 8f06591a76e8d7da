/**
 * Stores the values of the extra metrics that the filter or the table has requested for all hosts.
 */

import type { MetricColumns } from '../generated';

/** Merges two messages into one, for when the main thread has not yet received the first. */
export function merged(before: MetricColumns | undefined, next: MetricColumns): MetricColumns {
  if (before === undefined || next.replaces) return next;
  const hosts = [...new Map([...before.hosts, ...next.hosts])];
  return { ...next, replaces: before.replaces, hosts };
}

/**
 * The values by host name. Indices cannot be used, because these messages are not ordered relative
 * to the messages that assign indices.
 */
export class MetricValues {
  #names: readonly string[] = [];
  #units: readonly (string | null)[] = [];
  readonly #hosts = new Map<string, readonly (number | null)[]>();

  receive({ names, units, replaces, hosts }: MetricColumns): void {
    if (replaces) this.#hosts.clear();
    this.#names = names;
    this.#units = units;
    for (const [host, values] of hosts) {
      if (values.every((value) => value === null)) this.#hosts.delete(host);
      else this.#hosts.set(host, values);
    }
  }

  /** `NaN` when it is unknown. */
  value(name: string, host: string): number {
    return this.#hosts.get(host)?.[this.#names.indexOf(name)] ?? NaN;
  }

  /** `null` when no host has the metric, and `undefined` until the server has responded. */
  unit(name: string): string | null | undefined {
    return this.#units[this.#names.indexOf(name)];
  }
}
