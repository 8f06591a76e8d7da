/** Starts a hub whose settings can be edited, with one user for each role and an access link. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { Program, startAll } from './harness.mjs';

export const PASSWORD = 'correct horse';
export const USERS = { viewer: 'vera', operator: 'oscar', admin: 'ada' };

class Hub {
  dir = mkdtempSync(join(tmpdir(), 'resources-settings-'));
  settingsDir = join(this.dir, 'settings');
  users = join(this.dir, 'users.sqlite');
  /** The running `resources up`. */
  program;
  #stage;
  #cookies = new Map();

  constructor(stage) {
    this.#stage = stage;
  }

  get url() {
    return this.program.url;
  }

  /** Writes a file into the hub's directory, and returns its path. */
  file(name, text) {
    writeFileSync(join(this.dir, name), text);
    return join(this.dir, name);
  }

  /** Runs `resources user`; returns the line that it prints. */
  async user(...args) {
    const program = new Program('resources', ['user', '--users', this.users, ...args]);
    const [line] = await program.prints(/.+/);
    await program.stop();
    return line;
  }

  /** Opens `hash` as `role`: `admin`, `operator`, `viewer` or `link`. */
  async open(role, hash = '#/', page = this.#stage.page) {
    const [name, value] = (await this.#cookie(role)).split('=');
    await page.context().addCookies([{ name, value, url: this.url }]);
    await page.goto('about:blank');
    await page.goto(this.url + hash);
  }

  /** Requests `path` of the API as `role`. Resolves with `{ status, body }`. */
  async api(role, method, path, body) {
    const response = await this.#fetch(method, path, body, { cookie: await this.#cookie(role) });
    const text = await response.text();
    const isJson = response.headers.get('content-type')?.includes('json');
    return { status: response.status, body: isJson ? JSON.parse(text) : text };
  }

  /** Sets one key in a `part` of the settings, such as `rules`, or removes it with `null`. */
  change(role, part, path, value) {
    return this.api(role, 'POST', `settings/${part}/changes`, { edits: [{ path, value }] });
  }

  #fetch(method, path, body, headers) {
    return fetch(`${this.url}api/v1/${path}`, {
      method,
      headers: { 'content-type': 'application/json', ...headers },
      body: JSON.stringify(body),
    });
  }

  async #cookie(role) {
    if (!this.#cookies.has(role)) {
      const proof =
        role === 'link' ? await this.#link() : { name: USERS[role], password: PASSWORD };
      const response = await this.#fetch('POST', 'session', proof);
      if (!response.ok) throw new Error(`${role} cannot sign in: ${await response.text()}`);
      this.#cookies.set(role, response.headers.getSetCookie()[0].split(';')[0]);
    }
    return this.#cookies.get(role);
  }

  async #link() {
    const until = new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 10);
    const line = await this.user('link', 'lobby', '--until', until, '--web', this.url);
    return { link: /link\/([0-9a-f]+)/.exec(line)[1] };
  }
}

/**
 * Returns a hub for the tests of this `describe`. `options(hub)` returns more options for
 * `startAll`, such as `{ hosts: 2, rules: hub.file('rules.toml', '…') }`.
 */
export function useHub(stage, options = () => ({})) {
  const hub = new Hub(stage);
  before(async () => {
    const password = hub.file('password', PASSWORD);
    for (const [role, name] of Object.entries(USERS)) {
      await hub.user('add', name, '--role', role, '--password-file', password);
    }
    const { args = [], ...others } = await options(hub);
    const shared = ['--users', hub.users, '--settings-dir', hub.settingsDir];
    hub.program = await startAll({ ...others, args: [...shared, ...args] });
  });
  after(async () => {
    await hub.program?.stop();
    rmSync(hub.dir, { recursive: true });
  });
  return hub;
}
