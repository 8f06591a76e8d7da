/**
 * Starts nginx or Caddy as a reverse proxy for a test's web server, with the configurations in
 * `deploy/` and in the manual.
 */

import { accessSync, constants, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { PATIENCE_MS, Program } from './programs.mjs';

/** The server's name in the configurations. The tests' browser resolves it to 127.0.0.1. */
export const NAME = 'dashboard.example.com';

/** The only user of the proxies. */
export const ANNA = { username: 'anna', password: 'secret' };

/** A bcrypt hash of that password. It has only 16 rounds, so that it is quick to verify. */
const ANNAS_HASH = '$2b$04$oy3YB7F5O/dCFQ9KP1pu9O/k0PpFFrlci883AZ8D0VrBzxYMFkPra';

/** How many ports a proxy tries, as another program may take one first. */
const ATTEMPTS = 3;

/**
 * nginx's read timeout in the tests. The server sends a message every 5 s, and a busy host may
 * stall for as long again.
 */
export const READ_TIMEOUT_MS = 15_000;

const deployed = (name) => readFileSync(join(import.meta.dirname, '../../deploy', name), 'utf8');

/** The block of code in the status page's guide that begins with `start`. */
const inGuide = (start) =>
  deployed('../docs/status-page.md')
    .split(/```\w*\n/)
    .find((block) => block.startsWith(start));

const PROXIES = {
  nginx: {
    args: ['-e', 'stderr', '-c'],
    statusSite(port, _, to) {
      const site = inGuide('server {').replace(/^ *ssl_certificate.*\n/gm, '');
      return replaced(replaced(site, '443 ssl', `127.0.0.1:${port}`), '127.0.0.1:8889', to);
    },
    dashboardSite(port, dir, to) {
      const users = join(dir, 'users');
      writeFileSync(users, `${ANNA.username}:{PLAIN}${ANNA.password}\n`);
      let site = deployed('nginx.conf').replace(/^ *ssl_certificate.*\n/gm, '');
      site = replaced(site, 'listen 443 ssl;', `listen 127.0.0.1:${port};`);
      site = replaced(site, '/etc/nginx/resources-users', users);
      site = replaced(site, '127.0.0.1:8888', to);
      return replaced(site, 'proxy_read_timeout 1m;', `proxy_read_timeout ${READ_TIMEOUT_MS}ms;`);
    },
    configuration(site, dir) {
      // Without its master process nginx runs as the user who starts it.
      const dirs = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
        .map((name) => `${name}_temp_path ${dir}/${name};\n`)
        .join('');
      return (
        `daemon off;\nmaster_process off;\npid ${dir}/pid;\nerror_log stderr;\nevents {}\n` +
        `http {\naccess_log off;\n${dirs}${site}}\n`
      );
    },
  },
  caddy: {
    args: ['run', '--adapter', 'caddyfile', '--config'],
    statusSite(port, _, to) {
      const site = inGuide('status.').replace(/status\.[a-z.]+/g, `http://$&:${port}`);
      return replaced(site, '127.0.0.1:8889', `${to}\n\tbind 127.0.0.1`);
    },
    dashboardSite(port, dir, to) {
      const users = join(dir, 'users');
      writeFileSync(users, `${ANNA.username} ${ANNAS_HASH}\n`);
      let site = replaced(
        deployed('Caddyfile'),
        `${NAME} {`,
        `http://${NAME}:${port} {\n\tbind 127.0.0.1`,
      );
      site = replaced(site, '/etc/caddy/resources-users', users);
      return replaced(site, '127.0.0.1:8888', to);
    },
    configuration: (site) => `{\n\tadmin off\n}\n${site}`,
  },
};

/**
 * Returns the path of a reverse proxy, or `undefined` if it is not installed. On Debian and in CI a
 * missing one is an error.
 */
export function installed(name) {
  const dirs = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin'];
  const found = dirs.map((dir) => join(dir, name)).find(isExecutable);
  if (found !== undefined) return found;
  const isDebian = isReadable('/etc/os-release')
    ? readFileSync('/etc/os-release', 'utf8').split('\n').includes('ID=debian')
    : false;
  if (isDebian || process.env.CI !== undefined) {
    throw new Error(`no ${name} on this machine: run "make setup", or install it`);
  }
  return undefined;
}

/** Starts a proxy in front of the server at `listen`, `host:port`. */
export async function startProxy(name, listen, site = 'dashboardSite') {
  const { args, configuration } = PROXIES[name];
  let log = '';
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    const dir = mkdtempSync(join(tmpdir(), `resources-${name}-`));
    const port = await freePort();
    const file = join(dir, 'configuration');
    writeFileSync(file, configuration(PROXIES[name][site](port, dir, listen), dir));
    const program = new Program(installed(name), [...args, file], { HOME: dir });
    const proxy = {
      port,
      url: `http://${NAME}:${port}/monitor/`,
      async stop() {
        await program.stop();
        rmSync(dir, { recursive: true, force: true });
      },
    };
    if (await listens(program, port)) return proxy;
    log = program.log;
    await proxy.stop();
  }
  throw new Error(`${name} ended at once, ${ATTEMPTS} times. Its log ends:\n${log}`);
}

/** Waits until `program` accepts connections or ends. Returns whether it accepts them. */
async function listens(program, port) {
  const deadline = Date.now() + PATIENCE_MS;
  while (Date.now() < deadline && !program.hasEnded) {
    if (await isOpen(port)) return true;
    // Poll, as there is no event for another process opening its port.
    await sleep(50);
  }
  return false;
}

function isOpen(port) {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}

export async function freePort() {
  const server = createServer();
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address();
  await new Promise((resolve) => server.close(resolve));
  return port;
}

/** Replaces `from` by `to` in `text`. Throws if `text` does not contain `from`. */
function replaced(text, from, to) {
  if (!text.includes(from)) throw new Error(`${from} is not in ${text}`);
  return text.replaceAll(from, () => to);
}

const isExecutable = (path) => isAccessible(path, constants.X_OK);
const isReadable = (path) => isAccessible(path, constants.R_OK);

function isAccessible(path, mode) {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}
