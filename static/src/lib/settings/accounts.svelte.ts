/** Holds users, access links and API tokens as reactive state, and changes them. */

import type { AccountEdited, People, Person, SettingsOverview } from '../generated';
import { failure } from '../messages/settings';
import { RequestError, send } from '../request';
import { announce } from './saved';

export class Accounts {
  /** `undefined` until they have loaded. */
  all: readonly Person[] | undefined = $state.raw();
  isLocked = $state(false);
  /** Why the accounts could not be loaded. */
  problem = $state('');

  async load(): Promise<void> {
    try {
      const [people, { editing }] = await Promise.all([
        send<People>('GET', 'people'),
        send<SettingsOverview>('GET', 'settings'),
      ]);
      this.all = people.accounts;
      this.isLocked = editing === 'locked';
      this.problem = '';
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      this.problem = failure(error);
    }
  }

  /** The links and tokens that are revoked when the account `name` is removed. */
  madeBy(name: string): string[] {
    const made = (this.all ?? []).filter((one) => one.made_by === name);
    return made.flatMap((one) => [one.name, ...this.madeBy(one.name)]);
  }

  /** Adds an account. Throws `RequestError`. */
  add(kind: 'user' | 'link' | 'token', body: object): Promise<AccountEdited> {
    return this.#saving('POST', `${kind}s`, body);
  }

  /**
   * Changes the account `name`. The server reports a conflict if somebody else has changed the
   * account since the list was loaded. Throws `RequestError`.
   */
  change(name: string, method: string, part: string, body?: object): Promise<AccountEdited> {
    const seen = this.all?.find((one) => one.name === name)?.revision;
    const search = seen === undefined ? '' : `${part.includes('?') ? '&' : '?'}seen=${seen}`;
    return this.#saving(method, `accounts/${encodeURIComponent(name)}${part}${search}`, body);
  }

  async #saving(method: string, path: string, body?: object): Promise<AccountEdited> {
    const edited = await this.#sending(method, path, body);
    const { id, can_undo: canUndo } = edited.change;
    announce(canUndo ? () => this.#sending('POST', `changes/${id}/undo`) : undefined);
    return edited;
  }

  /**
   * Sends a change, and reloads the list even on an error, which may be due to another user's
   * change.
   */
  async #sending(method: string, path: string, body?: object): Promise<AccountEdited> {
    try {
      return await send<AccountEdited>(method, `people/${path}`, body);
    } finally {
      await this.load();
    }
  }
}

/** What a dialog does to an account. */
export type AccountAction = 'password' | 'reset' | 'remove';
