/** Tracks who is using the dashboard and what they may do, and signs them in and out. */

import { Backoff } from './backoff';
import type { Lack, Login, Remedy, Role } from './generated';
import * as messages from './messages/sign-in';
import { RequestError, send } from './request';
import { loadChoice, storeChoice } from './storage';

/** Each role includes the permissions of the roles before it. */
const ROLES: readonly Role[] = ['viewer', 'operator', 'admin'];

/** Matches an access link. It captures the secret, and the view and query that the link opens. */
const LINK = /^#\/link\/([0-9a-f]+)(\/[^?]*)?(\?.*)?$/;

/**
 * The storage key for the secret of an access link. The secret is stored so that the dashboard can
 * sign in again by itself. The session's cookie expires after at most 400 days, or when a kiosk
 * restarts, and nobody is at a wall display to open the link again.
 */
const linkStorageKey = () => `link.${new URL(document.baseURI).pathname}`;

/** The HTTP status with which the server asks for a two-factor code. */
const NEEDS_CODE = 428;

export class Visitor {
  /** The session as the server last reported it. */
  #login: Login | undefined = $state.raw();
  /** Why signing in failed. */
  problem = $state('');
  /** Whether the password was correct, and the user must now enter a two-factor code. */
  needsCode = $state(false);
  /** The secret of the access link with which the dashboard was opened. */
  #link: string | undefined;
  /** Counts the calls of `load`, so that only the latest one retries. */
  #loads = 0;
  /** Counts sign-ins, so that `load` can ignore a response that was requested before one. */
  #signIns = 0;
  #isRenewing = false;
  #isAddingAdmin = false;
  readonly #backoff = new Backoff();

  /** The user's name; `undefined` if no sign-in is required and no reverse proxy names the user. */
  get name(): string | undefined {
    return this.#login?.name;
  }

  get role(): Role | undefined {
    return this.#login?.role;
  }

  /** Whether the server has users, and the visitor is signed in. */
  get isSignedIn(): boolean {
    return this.#login?.state === 'on';
  }

  get canSignOut(): boolean {
    return this.#login?.can_sign_out === true;
  }

  /** False for an access link, because other people may be using it too. */
  get canSignOutEverywhere(): boolean {
    return this.#login?.can_sign_out_everywhere === true;
  }

  get mustSignIn(): boolean {
    return this.#login?.state === 'needed' || this.needsHttps || this.hasNoUsers;
  }

  /** Whether the server has no users, and does not serve this visitor without one. */
  get hasNoUsers(): boolean {
    return this.#login?.state === 'no_users';
  }

  /** Whether a password would be sent unencrypted over the network. */
  get needsHttps(): boolean {
    return this.#login?.state === 'needs_https';
  }

  /** Whether the server has no users, and serves this visitor without a sign-in. */
  get isOpen(): boolean {
    return this.#login?.state === 'off';
  }

  /** Whether the visitor has to create the first admin to get that role. */
  get lacksAdmin(): boolean {
    return this.isOpen && this.role !== 'admin';
  }

  /**
   * Whether to show the command that adds a host. A server without users shows it to everybody,
   * which is safe because running it needs root on the hub.
   */
  get seesAddHostCommand(): boolean {
    return this.isOpen || this.may('admin');
  }

  /** The text of the button that leads to the OpenID Connect provider, if there is one. */
  get ssoLabel(): string | undefined {
    return this.#login?.sso_label;
  }

  /** Whether the visitor must sign in, on a dashboard whose certificate is from the hub's own CA. */
  get hasOwnCa(): boolean {
    return this.#login?.has_own_ca === true;
  }

  /** How to set up HTTPS, while `needsHttps` is true. */
  get httpsRemedy(): Remedy | undefined {
    return this.#login?.https_remedy;
  }

  /** Whether the server runs without a component, such as the broker. */
  serverLacks(lack: Lack): boolean {
    return this.#login?.lacks?.includes(lack) === true;
  }

  /**
   * Whether to offer the actions of `role`. Without users, a viewer is offered those of an operator
   * too, as the first change then asks for the first admin.
   */
  may(role: Role): boolean {
    const offered = this.lacksAdmin ? 'operator' : this.role;
    return offered !== undefined && ROLES.indexOf(offered) >= ROLES.indexOf(role);
  }

  /**
   * Takes the secret of an access link out of the URL, so that it stays out of the browser's
   * history and out of copied URLs. Returns whether the URL had one.
   */
  consumeAccessLink(): boolean {
    const [, secret, view = '/', search = ''] = LINK.exec(location.hash) ?? [];
    if (secret === undefined) return false;
    this.#link = secret;
    history.replaceState(null, '', `#${view}${search}`);
    return true;
  }

  /**
   * Loads the session, and retries until the server responds.
   *
   * If the dashboard was opened with an access link, the visitor is then signed in with it, unless
   * they are already signed in as a user. A stored link is used in the same way when its session
   * has expired. Returns whether a link was used.
   */
  async load(): Promise<boolean> {
    this.#loads += 1;
    const load = this.#loads;
    const signIns = this.#signIns;
    let login: Login;
    try {
      login = await send<Login>('GET', 'session');
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      await new Promise((resolve) => setTimeout(resolve, this.#backoff.nextMs()));
      return load === this.#loads && (await this.load());
    }
    this.#backoff.reset();
    // The first admin ends this visitor's access a moment before the sign-in restores it. The
    // sign-in form would replace the view in between, and the user's input with it.
    if (this.#isAddingAdmin) return false;
    if (signIns !== this.#signIns && this.#link === undefined) return false;
    const link =
      this.#link ?? (login.state === 'needed' ? loadChoice(linkStorageKey()) : undefined);
    this.#link = undefined;
    // Recognise the session of an access link: it is the only kind that can sign out but cannot
    // sign out everywhere.
    const isByLink = login.can_sign_out && !login.can_sign_out_everywhere;
    const takesLink = login.state === 'needed' || isByLink;
    if (link !== undefined && takesLink && (await this.#signIn({ link }))) return true;
    // Only a user can sign out everywhere. If a user is signed in, forget any stored access link.
    if (login.can_sign_out_everywhere) storeChoice(linkStorageKey(), undefined);
    this.#login = login;
    return false;
  }

  /**
   * Signs in again with the stored access link. Call this when a request finds no session: the
   * cookie can expire while the WebSocket stays open.
   */
  renewLink(): void {
    if (this.#isRenewing || !this.isSignedIn || loadChoice(linkStorageKey()) === undefined) return;
    this.#isRenewing = true;
    void this.load().finally(() => (this.#isRenewing = false));
  }

  /** Returns whether the user is signed in; `problem` or `needsCode` says why not. */
  signIn(name: string, password: string, code?: string): Promise<boolean> {
    return this.#signIn({ name, password, ...(code !== undefined && { code }) });
  }

  /** Creates the first admin, and signs in as that user. Throws `RequestError`. */
  async addFirstAdmin(admin: { code: string; name: string; password: string }): Promise<void> {
    this.#isAddingAdmin = true;
    try {
      await send('POST', 'first-admin', admin);
      await this.signIn(admin.name, admin.password);
    } finally {
      this.#isAddingAdmin = false;
      if (!this.isSignedIn) void this.load();
    }
  }

  /** Returns an error message, or an empty string on success. */
  async signOut(everywhere: boolean): Promise<string> {
    try {
      await send('DELETE', everywhere ? 'session?everywhere=true' : 'session');
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      return messages.failure(error.status, error.serverMessage);
    }
    storeChoice(linkStorageKey(), undefined);
    await this.load();
    return '';
  }

  async #signIn(proof: Readonly<Record<string, string>>): Promise<boolean> {
    this.problem = '';
    try {
      this.#login = await send<Login>('POST', 'session', proof);
      this.#signIns += 1;
      // Remember the access link. Signing in with a password deletes a stored link instead.
      storeChoice(linkStorageKey(), proof.link);
      this.needsCode = false;
      return true;
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      const hasEnded = error.status === 401 && proof.link === loadChoice(linkStorageKey());
      if (hasEnded) storeChoice(linkStorageKey(), undefined);
      if (error.status === NEEDS_CODE) this.needsCode = true;
      else this.problem = messages.failure(error.status, error.serverMessage);
      return false;
    }
  }
}

export const visitor = new Visitor();
