/** The values of the metrics that the page requested of all hosts. */

import type { MetricColumns } from '../generated';

/** One message with the effect of two, for a page that has not taken the first one yet. */
export function merged(before: MetricColumns | undefined, next: MetricColumns): MetricColumns {
  if (before === undefined || next.replaces) return next;
  const hosts = [...new Map([...before.hosts, ...next.hosts])];
  return { ...next, replaces: before.replaces, hosts };
}

/** By the names of hosts, as these messages are not in order with those that give hosts indices. */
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

  /** `null` when no host has the metric, `undefined` until the server has answered. */
  unit(name: string): string | null | undefined {
    return this.#units[this.#names.indexOf(name)];
  }
}
