/**
 * Holds the hosts' credentials and the hub's install command as reactive state, and changes them.
 * The API calls an install command an `offer`, hosts `machines`, and credentials `logins`.
 */

import type { EnrolledHosts, NewInstallCommand, InstallCommand, RemovedHost } from '../generated';
import { Loader } from '../loader.svelte';
import { failure } from '../messages/settings';
import { apiUrl, request, RequestError, send } from '../request';

/** Longer than the minute that the server waits for a removal. */
const REMOVAL_TIMEOUT_MS = 65_000;

/** Whether a host is running the command, so that revoking it would break the installation. */
export const isInstalling = ({ stage }: InstallCommand): boolean =>
  stage === 'fetched' || stage === 'starting';

export const isOpen = (command: InstallCommand): boolean =>
  command.stage === 'preparing' || command.stage === 'ready' || isInstalling(command);

class HubHosts {
  /** `undefined` until it has loaded. */
  state: EnrolledHosts | undefined = $state.raw();
  /** Why the state could not be loaded. */
  problem = $state('');

  readonly pendingCommand = $derived(
    this.state?.offer && isOpen(this.state.offer) ? this.state.offer : undefined,
  );

  credentialsOf(host: string) {
    return this.state?.logins.find((credentials) => credentials.host === host);
  }

  /** Whether `host` is the hub's own name, with or without its domain. */
  isHub(host: string): boolean {
    const hub = this.state?.hub?.toLowerCase();
    return [hub, hub?.split('.')[0]].includes(host.toLowerCase()) && !this.credentialsOf(host);
  }

  /** Loads the state. An error is reported in `problem`. */
  async load(): Promise<void> {
    await this.#read('machines', null).catch((error: unknown) => {
      if (!(error instanceof RequestError)) throw error;
    });
  }

  /**
   * Long-polls the progress of the pending install command. Creates effects: call it during setup.
   */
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
    // Turn caching off. With caching, a browser holds back a request until an identical one has
    // finished, so a second long poll would time out while it waits.
    const options: RequestInit = { signal, cache: 'no-store' };
    try {
      const state = (await request(apiUrl(path), options, fetch)) as EnrolledHosts;
      // Ignore an older revision, because responses can arrive out of order.
      if (!state.is_served || state.revision >= (this.state?.revision ?? 0)) this.state = state;
      this.problem = '';
    } catch (error) {
      if (error instanceof RequestError) this.problem = failure(error);
      throw error;
    }
  }

  /** Creates an install command. Like `cancel` and `remove`, it throws `RequestError`. */
  createCommand(wanted: NewInstallCommand): Promise<InstallCommand> {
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
