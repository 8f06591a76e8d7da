/** An answer about checks or uptime that a view shows, and keeps up to date. */

import { alerts } from '../alerts/alerts.svelte';
import { CHECKS_HOST } from '../alerts/kinds';
import { clock } from '../clock.svelte';
import { connection } from '../connection.svelte';
import { fleet } from '../fleet.svelte';
import { follow } from '../follow.svelte';
import { RequestError } from '../request';

/** Response times and uptime change without an event. */
const NUMBERS_EVERY_MS = 30_000;

export class Followed<Answer> {
  #newest: { readonly path: string; readonly answer: Answer } | undefined = $state.raw();
  /** Why the last request failed. */
  problem: RequestError | undefined = $state.raw();
  readonly #path: () => string | undefined;
  readonly #wanted = $derived.by(() => this.#path());
  readonly #round = $derived(Math.floor(clock.nowMs / NUMBERS_EVERY_MS));

  /**
   * Reads `path`, unless that is `undefined`, and again when `version` returns another value. Creates
   * effects: to be called while a component is set up.
   */
  constructor(path: () => string | undefined, version: () => unknown) {
    this.#path = path;
    const current = $derived(version());
    $effect(() => {
      const wanted = this.#wanted;
      this.problem = undefined;
      if (wanted === undefined) return;
      follow<Answer>(
        wanted,
        () => (fleet.known && connection.isOpen ? [current, this.#round] : undefined),
        (next) => {
          this.problem = next instanceof RequestError ? next : undefined;
          if (!(next instanceof RequestError)) this.#newest = { path: wanted, answer: next };
          else if (this.isMissing) this.#newest = undefined;
        },
      );
    });
  }

  /** The last answer to the present path. */
  get answer(): Answer | undefined {
    return this.#newest?.path === this.#wanted ? this.#newest?.answer : undefined;
  }

  /** Whether the server does not know what was asked for. */
  get isMissing(): boolean {
    return this.problem?.status === 404;
  }
}

/** Changes with each vote, and with the silences of checks, which may be maintenance. Reactive. */
export function checksVersion(): string {
  const silences = alerts.silencesOf(CHECKS_HOST).map(({ id }) => id);
  return [connection.checks.revision, ...silences].join();
}
