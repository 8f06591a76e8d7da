/** Who looks at the page, what they may do, and signing in and out. */

import { Backoff } from './backoff';
import type { Lack, Login, Remedy, Role } from './generated';
import * as messages from './messages/sign-in';
import { RequestError, send } from './request';
import { loadChoice, storeChoice } from './storage';

/** Each may do what those before it may. */
const ROLES: readonly Role[] = ['viewer', 'operator', 'admin'];

/** The secret, and the view and query that the link opens. */
const LINK = /^#\/link\/([0-9a-f]+)(\/[^?]*)?(\?.*)?$/;

/**
 * The name under which the browser keeps the secret of its link. A cookie ends after 400 days at most,
 * or when a kiosk restarts, and nobody is at a wall display to open the link again.
 */
const keptLink = () => `link.${new URL(document.baseURI).pathname}`;

/** The status with which the server asks for a second factor. */
const NEEDS_CODE = 428;

export class Visitor {
  /** The last answer of the server. */
  #login: Login | undefined = $state.raw();
  /** Why signing in failed. */
  problem = $state('');
  /** Whether the password was right, and the user has a second factor. */
  needsCode = $state(false);
  /** The secret of the link with which the page was opened. */
  #link: string | undefined;
  /** Counts calls of `load`, as only the last one asks again. */
  #loads = 0;
  /** Counts the times that somebody signed in, which outdates an earlier answer. */
  #signIns = 0;
  #isRenewing = false;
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

  /** The text of the button that leads to the OpenID Connect provider, if there is one. */
  get ssoLabel(): string | undefined {
    return this.#login?.sso_label;
  }

  /** What to do while a password typed here could be read on its way. */
  get httpsRemedy(): Remedy | undefined {
    return this.#login?.https_remedy;
  }

  /** Whether the server runs without this. */
  serverLacks(lack: Lack): boolean {
    return this.#login?.lacks?.includes(lack) === true;
  }

  may(role: Role): boolean {
    return this.role !== undefined && ROLES.indexOf(this.role) >= ROLES.indexOf(role);
  }

  /**
   * Reads the secret of a link from the address, and removes it there: it must not be in the history
   * of the browser, nor in a copied address. Returns whether there was one.
   */
  consumeAccessLink(): boolean {
    const [, secret, view = '/', search = ''] = LINK.exec(location.hash) ?? [];
    if (secret === undefined) return false;
    this.#link = secret;
    history.replaceState(null, '', `#${view}${search}`);
    return true;
  }

  /**
   * Asks the server who looks, until it answers. A link with which the page was opened then signs
   * its visitor in, unless they are signed in as a user. So does a kept link whose session is gone.
   * Returns whether that happened.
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
    if (signIns !== this.#signIns && this.#link === undefined) return false;
    const link = this.#link ?? (login.state === 'needed' ? loadChoice(keptLink()) : undefined);
    this.#link = undefined;
    const isByLink = login.can_sign_out && !login.can_sign_out_everywhere;
    const takesLink = login.state === 'needed' || isByLink;
    if (link !== undefined && takesLink && (await this.#signIn({ link }))) return true;
    if (login.can_sign_out_everywhere) storeChoice(keptLink(), undefined);
    this.#login = login;
    return false;
  }

  /** Call this when a request finds no session: a cookie can end while the WebSocket stays open. */
  renewLink(): void {
    if (this.#isRenewing || !this.isSignedIn || loadChoice(keptLink()) === undefined) return;
    this.#isRenewing = true;
    void this.load().finally(() => (this.#isRenewing = false));
  }

  /** Returns whether the user is signed in; `problem` or `needsCode` says why not. */
  signIn(name: string, password: string, code?: string): Promise<boolean> {
    return this.#signIn({ name, password, ...(code !== undefined && { code }) });
  }

  /** Returns why that failed; empty when it did not. */
  async signOut(everywhere: boolean): Promise<string> {
    try {
      await send('DELETE', everywhere ? 'session?everywhere=true' : 'session');
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      return messages.failure(error.status, error.serverMessage);
    }
    storeChoice(keptLink(), undefined);
    await this.load();
    return '';
  }

  async #signIn(proof: Readonly<Record<string, string>>): Promise<boolean> {
    this.problem = '';
    try {
      this.#login = await send<Login>('POST', 'session', proof);
      this.#signIns += 1;
      storeChoice(keptLink(), proof.link);
      this.needsCode = false;
      return true;
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      const hasEnded = error.status === 401 && proof.link === loadChoice(keptLink());
      if (hasEnded) storeChoice(keptLink(), undefined);
      if (error.status === NEEDS_CODE) this.needsCode = true;
      else this.problem = messages.failure(error.status, error.serverMessage);
      return false;
    }
  }
}

export const visitor = new Visitor();
