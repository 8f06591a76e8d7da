/**
 * Runs a RabbitMQ node for the tests, on free ports and in a temporary directory. The node ends
 * with the tests.
 */

import { spawn, spawnSync } from 'node:child_process';
import { accessSync, constants, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Where to look first for RabbitMQ's scripts. Debian's wrappers on the PATH would change the user
 * and the data directory.
 */
const SCRIPT_DIRS = ['/usr/lib/rabbitmq/bin', '/opt/rabbitmq/sbin'];

const START_TIMEOUT_MS = 180_000;

const USER = 'guest';

/**
 * A shell script that starts the server in its own process group, and kills it when standard input
 * closes, which also happens when the tests crash. Its arguments are the server's script and the
 * data directory.
 */
const GUARD = `
trap '' INT TERM HUP
setsid "$1" >"$2/out" 2>&1 </dev/null &
echo $! >"$2/group"
cat >/dev/null
kill -KILL "-$(cat "$2/group")"
rm -rf "$2"
`;

export class Broker {
  #dir = mkdtempSync(join(tmpdir(), 'resources-rabbitmq-'));
  #ports;
  #guard;

  /**
   * Starts a node and waits until it responds. It has `virtualHosts` beside the default one, and
   * `users` beside `guest`. Each user has all permissions, and their name as the password.
   */
  static async start({ virtualHosts = [], users = [] } = {}) {
    const broker = new Broker();
    broker.#ports = await freePorts(2);
    const [port] = broker.#ports;
    const definitions = join(broker.#dir, 'definitions.json');
    broker.#write(
      'definitions.json',
      JSON.stringify(definitionsOf(['/', ...virtualHosts], [USER, ...users])),
    );
    broker.#write(
      'rabbitmq.conf',
      `listeners.tcp.default = 127.0.0.1:${port}\n` +
        `disk_free_limit.absolute = 50MB\nload_definitions = ${definitions}\n`,
    );
    broker.#write('enabled_plugins', '[].\n');
    broker.#write('env.conf', '');
    await broker.startAgain();
    return broker;
  }

  /** The address without a virtual host. */
  get origin() {
    return `amqp://${USER}:${USER}@127.0.0.1:${this.#ports[0]}`;
  }

  /** The address of the default virtual host. */
  get url() {
    return `${this.origin}/%2f`;
  }

  /** Kills the node, as a power cut would. Its data stays. */
  kill() {
    // The guard would remove the data, so it ends first.
    this.#guard.kill('SIGKILL');
    this.#guard = undefined;
    process.kill(-Number(readFileSync(join(this.#dir, 'group'), 'utf8')), 'SIGKILL');
  }

  /** Starts a killed node on the same data, and waits until it responds. */
  async startAgain() {
    const args = ['-c', GUARD, 'guard', script('rabbitmq-server'), this.#dir];
    this.#guard = spawn('sh', args, {
      cwd: this.#dir,
      env: this.#environment(),
      stdio: ['pipe', 'ignore', 'inherit'],
    });
    const deadline = Date.now() + START_TIMEOUT_MS;
    // Poll, as there is no event for another process opening its port.
    while (!(await responses(this.#ports[0]))) {
      if (Date.now() > deadline) {
        throw new Error(`RabbitMQ did not start: ${readFileSync(join(this.#dir, 'out'), 'utf8')}`);
      }
      await sleep(50);
    }
  }

  /**
   * Makes the node write the names of the declared queues to disk. Older versions of RabbitMQ do so
   * about a second later, and lose their streams if they are killed before that.
   */
  settle() {
    const names = '[dets:sync(maps:get(directory_rev, maps:get(names, ra_system:fetch(S))))';
    this.control('eval', `${names} || S <- [coordination, quorum_queues]].`);
  }

  /** Runs `rabbitmqctl` on the node. */
  control(...words) {
    const args = ['-q', '-n', this.#node(), ...words];
    const done = spawnSync(script('rabbitmqctl'), args, {
      env: this.#environment(),
      encoding: 'utf8',
    });
    if (done.status !== 0) throw new Error(`rabbitmqctl: ${done.stdout}${done.stderr}`);
  }

  /** Ends the node and removes its data. */
  async stop() {
    const guard = this.#guard;
    if (guard === undefined) {
      rmSync(this.#dir, { recursive: true, force: true });
      return;
    }
    const ended = new Promise((resolve) => guard.once('close', resolve));
    guard.stdin.end();
    await ended;
  }

  #node() {
    return `resources-${this.#ports[0]}@localhost`;
  }

  #write(name, text) {
    writeFileSync(join(this.#dir, name), text);
  }

  #environment() {
    const file = (name) => join(this.#dir, name);
    return {
      ...process.env,
      HOME: this.#dir,
      RABBITMQ_NODENAME: this.#node(),
      RABBITMQ_DIST_PORT: String(this.#ports[1]),
      // Turn off busy waiting in Erlang's schedulers, to leave the CPU to the tests.
      ERL_AFLAGS: '+sbwt none +sbwtdcpu none +sbwtdio none',
      RABBITMQ_MNESIA_BASE: file('data'),
      RABBITMQ_LOG_BASE: file('log'),
      RABBITMQ_CONFIG_FILE: file('rabbitmq.conf'),
      RABBITMQ_CONF_ENV_FILE: file('env.conf'),
      RABBITMQ_ENABLED_PLUGINS_FILE: file('enabled_plugins'),
      RABBITMQ_PID_FILE: file('pid'),
    };
  }
}

/** The definitions of users, virtual hosts and permissions that a new node imports. */
function definitionsOf(virtualHosts, users) {
  const everything = { configure: '.*', write: '.*', read: '.*' };
  return {
    users: users.map((name) => ({ name, password: name, tags: '' })),
    vhosts: virtualHosts.map((name) => ({ name })),
    permissions: users.flatMap((user) =>
      virtualHosts.map((vhost) => ({ user, vhost, ...everything })),
    ),
  };
}

/**
 * Whether a broker listens on `port`. A broker replies to a wrong protocol header with the right
 * one.
 */
function responses(port) {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => socket.write('AMQP\0\0\0\0'));
    const settle = (response) => {
      socket.destroy();
      resolve(response);
    };
    socket.setTimeout(5_000, () => settle(false));
    socket.once('data', (data) => settle(data.toString('latin1').startsWith('AMQP')));
    socket.once('error', () => settle(false));
    socket.once('close', () => settle(false));
  });
}

/** Returns `count` free ports. They differ, because all are bound at the same time. */
async function freePorts(count) {
  const listeners = await Promise.all(
    Array.from(
      { length: count },
      () =>
        new Promise((resolve, reject) => {
          const server = createServer();
          server.once('error', reject);
          server.listen(0, '127.0.0.1', () => resolve(server));
        }),
    ),
  );
  const ports = listeners.map((server) => server.address().port);
  await Promise.all(listeners.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

function script(name) {
  const onPath = (process.env.PATH ?? '').split(delimiter);
  const paths = [...SCRIPT_DIRS, ...onPath].map((dir) => join(dir, name));
  const found = paths.find((path) => {
    try {
      accessSync(path, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
  if (found) return found;
  throw new Error(`No ${name} on this machine: install rabbitmq-server (or run "make setup").`);
}
