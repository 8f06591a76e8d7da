/** Who looks at the page, what they may do, and signing in and out. */

import { Backoff } from './backoff';
import type { Login } from './generated/Login';
import type { Role } from './generated/Role';
import { apiAddress, request, RequestError } from './request';
import * as words from './words/login';

/** Each may do what those before it may. */
const ROLES: readonly Role[] = ['viewer', 'operator', 'admin'];

/** The secret, and the view and query that the link opens. */
const LINK = /^#\/link\/([0-9a-f]+)(\/[^?]*)?(\?.*)?$/;

export class Visitor {
  /** The last answer of the server. */
  #login: Login | undefined = $state.raw();
  /** Why signing in failed. */
  problem = $state('');
  /** The secret of the link with which the page was opened. */
  #link: string | undefined;
  /** Counts calls of `load`, as only the last one asks again. */
  #loads = 0;
  readonly #backoff = new Backoff();

  /** `undefined` where nobody has to sign in and no proxy names the user. */
  get name(): string | undefined {
    return this.#login?.name;
  }

  get role(): Role | undefined {
    return this.#login?.role;
  }

  /** Whether there are users, and the server knows this one. */
  get isSignedIn(): boolean {
    return this.#login?.state === 'on';
  }

  get canSignOut(): boolean {
    return this.#login?.can_sign_out === true;
  }

  /** Not with a link, which others may use, too. */
  get canSignOutEverywhere(): boolean {
    return this.#login?.can_sign_out_everywhere === true;
  }

  get mustSignIn(): boolean {
    return this.#login?.state === 'needed' || this.needsHttps || this.hasNoUsers;
  }

  /** Whether the server needs a login and has no user, so that it serves nobody. */
  get hasNoUsers(): boolean {
    return this.#login?.state === 'no_users';
  }

  /** Whether strangers can use the page, and no setting says that this is intended. */
  get isOpenToOthers(): boolean {
    return this.#login?.open_to_others === true;
  }

  /** Whether a password typed here could be read on its way. */
  get needsHttps(): boolean {
    return this.#login?.state === 'needs_https';
  }

  /** Whether there is no user, so that nobody has to sign in. */
  get isOpen(): boolean {
    return this.#login?.state === 'off';
  }

  /** The command needs root on the hub, so a server without users shows it to everybody. */
  get seesAddHostCommand(): boolean {
    return this.isOpen || this.may('admin');
  }

  may(role: Role): boolean {
    return this.role !== undefined && ROLES.indexOf(this.role) >= ROLES.indexOf(role);
  }

  /**
   * Reads the secret of a link from the address, and removes it there: it must not be in the history
   * of the browser, nor in a copied address. Returns whether there was one.
   */
  takeLink(): boolean {
    const [, secret, view = '/', search = ''] = LINK.exec(location.hash) ?? [];
    if (secret === undefined) return false;
    this.#link = secret;
    history.replaceState(null, '', `#${view}${search}`);
    return true;
  }

  /**
   * Asks the server who looks, until it answers. A link with which the page was opened then signs
   * its visitor in, unless they are signed in as a user. Returns whether that happened.
   */
  async load(): Promise<boolean> {
    this.#loads += 1;
    const load = this.#loads;
    let login: Login;
    try {
      login = (await this.#send('GET')) as Login;
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      await new Promise((resolve) => setTimeout(resolve, this.#backoff.nextMs()));
      return load === this.#loads && (await this.load());
    }
    this.#backoff.reset();
    const link = this.#link;
    this.#link = undefined;
    const isByLink = login.can_sign_out && !login.can_sign_out_everywhere;
    const takesLink = login.state === 'needed' || isByLink;
    if (link !== undefined && takesLink && (await this.#signIn({ link }))) return true;
    this.#login = login;
    return false;
  }

  /** Returns whether the password was right; `problem` says why not. */
  signIn(name: string, password: string): Promise<boolean> {
    return this.#signIn({ name, password });
  }

  /** Returns why that failed; empty when it did not. */
  async signOut(everywhere: boolean): Promise<string> {
    try {
      await this.#send('DELETE', everywhere ? '?everywhere=true' : '');
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      return words.failure(error.status, error.sentence);
    }
    await this.load();
    return '';
  }

  async #signIn(proof: Readonly<Record<string, string>>): Promise<boolean> {
    this.problem = '';
    try {
      this.#login = (await this.#send('POST', '', proof)) as Login;
      return true;
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      this.problem = words.failure(error.status, error.sentence);
      return false;
    }
  }

  #send(method: string, search = '', body?: unknown): Promise<unknown> {
    const options = {
      method,
      ...(body !== undefined && {
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      }),
    };
    return request(apiAddress(`session${search}`), options, fetch);
  }
}

export const visitor = new Visitor();
