/** The hub's credentials and its install command (the offer) as reactive state, and their changes. */

import type { EnrolledHosts, NewInstallCommand, InstallCommand, RemovedHost } from '../generated';
import { Loader } from '../loader.svelte';
import { failure } from '../messages/settings';
import { apiAddress, request, RequestError, send } from '../request';

/** The server waits a minute for a removal. */
const REMOVAL_TIMEOUT_MS = 65_000;

/** Whether a host has run the command, so that cancelling the offer would break its installation. */
export const isInstalling = ({ stage }: InstallCommand): boolean =>
  stage === 'fetched' || stage === 'starting';

export const isOpen = (command: InstallCommand): boolean =>
  command.stage === 'preparing' || command.stage === 'ready' || isInstalling(command);

class HubHosts {
  /** `undefined` until it is read. */
  state: EnrolledHosts | undefined = $state.raw();
  /** Why it could not be read. */
  problem = $state('');

  readonly pendingCommand = $derived(
    this.state?.offer && isOpen(this.state.offer) ? this.state.offer : undefined,
  );

  credentialsOf(host: string) {
    return this.state?.logins.find((credentials) => credentials.host === host);
  }

  /** Whether `host` is what the hub calls itself, with or without its domain. */
  isHub(host: string): boolean {
    const hub = this.state?.hub?.toLowerCase();
    return [hub, hub?.split('.')[0]].includes(host.toLowerCase()) && !this.credentialsOf(host);
  }

  /** A failure is reported in `problem`. */
  async load(): Promise<void> {
    await this.#read('machines', null).catch((error: unknown) => {
      if (!(error instanceof RequestError)) throw error;
    });
  }

  /** Long-polls each step of the open offer. Creates effects: call it during setup. */
  pollProgress(): void {
    const poll = new Loader<undefined>(() => (this.pendingCommand ? 'machines' : undefined), {
      minReloadMs: 0,
      read: async (path, signal): Promise<undefined> => {
        await this.#read(`${path}?after=${this.state?.revision ?? 0}`, signal);
        poll.reload();
      },
    });
  }

  async #read(path: string, signal: AbortSignal | null): Promise<void> {
    // With its cache, a browser sends equal requests one after the other, and the second times out.
    const options: RequestInit = { signal, cache: 'no-store' };
    try {
      const state = (await request(apiAddress(path), options, fetch)) as EnrolledHosts;
      // Responses may overtake each other.
      if (!state.is_served || state.revision >= (this.state?.revision ?? 0)) this.state = state;
      this.problem = '';
    } catch (error) {
      if (error instanceof RequestError) this.problem = failure(error);
      throw error;
    }
  }

  /** These three throw `RequestError`. */
  offer(wanted: NewInstallCommand): Promise<InstallCommand> {
    return this.#changing(send('POST', 'machines/offers', wanted));
  }

  cancel({ id }: InstallCommand): Promise<InstallCommand> {
    return this.#changing(send('DELETE', `machines/offers/${id}`));
  }

  remove(host: string): Promise<RemovedHost> {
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

export const hubHosts = new HubHosts();
