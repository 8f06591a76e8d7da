/** The hub's logins and its line for a machine as reactive state, and the ways to change them. */

import { untrack } from 'svelte';
import { Backoff } from '../backoff';
import type { Machines } from '../generated/Machines';
import type { NewOffer } from '../generated/NewOffer';
import type { Offer } from '../generated/Offer';
import type { RemovedMachine } from '../generated/RemovedMachine';
import { apiAddress, request, RequestError } from '../request';
import { send } from '../settings/api';
import { failure } from '../words/settings';

/** The server waits a minute for a removal. */
const REMOVAL_TIMEOUT_MS = 65_000;

export const isOpen = ({ stage }: Offer): boolean =>
  stage === 'preparing' || stage === 'ready' || stage === 'fetched' || stage === 'starting';

class HubMachines {
  /** `undefined` until it is read. */
  state: Machines | undefined = $state.raw();
  /** Why it could not be read. */
  problem = $state('');

  readonly openOffer = $derived(
    this.state?.offer && isOpen(this.state.offer) ? this.state.offer : undefined,
  );
  readonly #hasOpenOffer = $derived(this.openOffer !== undefined);

  login(host: string) {
    return this.state?.logins.find((login) => login.host === host);
  }

  /** Whether `host` is what the hub calls itself, with or without its domain. */
  isHub(host: string): boolean {
    const hub = this.state?.hub?.toLowerCase();
    return [hub, hub?.split('.')[0]].includes(host.toLowerCase()) && !this.login(host);
  }

  /** Returns whether the server answered. With `after` that waits for the next change. */
  async load(after?: number, signal?: AbortSignal): Promise<boolean> {
    const address = apiAddress(after === undefined ? 'machines' : `machines?after=${after}`);
    // With its cache, a browser sends equal requests one after the other, and the second times out.
    const options: RequestInit = { signal: signal ?? null, cache: 'no-store' };
    try {
      const state = (await request(address, options, fetch)) as Machines;
      // Answers may overtake each other.
      if (!state.is_served || state.revision >= (this.state?.revision ?? 0)) this.state = state;
      this.problem = '';
      return true;
    } catch (error) {
      if (error instanceof RequestError) this.problem = failure(error);
      else if (!signal?.aborted) throw error;
      return false;
    }
  }

  /** For an effect: reads each step of the open offer, until the result is called. */
  follow(): (() => void) | undefined {
    if (!this.#hasOpenOffer) return undefined;
    const control = new AbortController();
    untrack(() => void this.#follow(control.signal));
    return () => {
      control.abort();
    };
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const backoff = new Backoff();
    while (!signal.aborted && this.openOffer) {
      if (await this.load(this.state?.revision, signal)) backoff.reset();
      else await new Promise((resolve) => setTimeout(resolve, backoff.nextMs()));
    }
  }

  /** These three throw `RequestError`. */
  offer(asked: NewOffer): Promise<Offer> {
    return this.#changing(send('POST', 'machines/offers', asked));
  }

  cancel({ id }: Offer): Promise<Offer> {
    return this.#changing(send('DELETE', `machines/offers/${id}`));
  }

  remove(host: string): Promise<RemovedMachine> {
    return this.#changing(send('POST', 'machines/removals', { host }, REMOVAL_TIMEOUT_MS));
  }

  async #changing<T>(change: Promise<T>): Promise<T> {
    try {
      return await change;
    } finally {
      await this.load();
    }
  }
}

export const machines = new HubMachines();
