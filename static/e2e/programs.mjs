/**
 * Starts the programs of this workspace for the tests. Each is a child process, which is killed by
 * its id.
 *
 * RESOURCES_BIN is the path of `resources` (by default ../target/debug/resources). The other
 * programs must be in the same directory.
 */

import { spawn } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { dirname, join, resolve as resolvePath } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

const here = (path) => join(import.meta.dirname, path);

const RESOURCES = process.env.RESOURCES_BIN ?? here('../../target/debug/resources');
const DIST = here('../dist');

/** The timeout of every wait. It is so long that only a bug reaches it, and never a busy host. */
export const PATIENCE_MS = Number(process.env.E2E_PATIENCE_MS ?? 90_000);

/** How much of a program's log an error shows. */
const LOG_SHOWN = 4_000;

/** The running programs. They are killed when this process ends, however it ends. */
const running = new Set();
process.on('exit', () => {
  for (const program of running) program.kill();
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.once(signal, () => process.exit(1));
}

/** Waits until `condition` holds. */
export async function until(condition, patienceMs = PATIENCE_MS) {
  const deadline = Date.now() + patienceMs;
  for (let waitMs = 10; !(await condition()); waitMs = Math.min(100, 1.5 * waitMs)) {
    if (Date.now() > deadline) throw new Error(`not within ${patienceMs} ms: ${condition}`);
    await sleep(waitMs);
  }
}

/** A running program. */
export class Program {
  #child;
  #name;
  #log = '';
  #ended;

  /** Starts a program of this workspace by its name, or any other program by its path. */
  constructor(name, args, environment = {}) {
    this.#name = name;
    const path = resolvePath(dirname(RESOURCES), name);
    try {
      accessSync(path, constants.X_OK);
    } catch {
      throw new Error(
        `${path} does not exist. Run "cargo build --workspace", or set RESOURCES_BIN.`,
      );
    }
    // Turn off all collectors, as no test may depend on whether this host needs a reboot or has a
    // battery.
    const env = { ...withoutSettings(), RESOURCES_COLLECTORS_EXCLUDE: '*', ...environment };
    this.#child = spawn(path, args, { stdio: ['ignore', 'pipe', 'pipe'], env });
    this.#child.stderr.on('data', (data) => {
      this.#log = (this.#log + data).slice(-LOG_SHOWN);
    });
    // A full pipe would block the program.
    this.#child.stdout.resume();
    this.#ended = new Promise((resolve) => {
      this.#child.once('close', (code, signal) => resolve(code ?? signal));
      this.#child.once('error', (error) => resolve(error.message));
    });
    running.add(this);
  }

  get pid() {
    return this.#child.pid;
  }

  /** Resolves with the first match of `pattern` in a line of `stream`. */
  prints(pattern, stream = 'stdout') {
    return new Promise((resolve, reject) => {
      const fail = (why) => reject(new Error(`${this.#name} ${why}. Its log ends:\n${this.#log}`));
      const tooLate = setTimeout(() => fail(`did not print ${pattern}`), PATIENCE_MS);
      createInterface({ input: this.#child[stream] }).on('line', (line) => {
        const match = pattern.exec(line);
        if (!match) return;
        clearTimeout(tooLate);
        resolve(match);
      });
      void this.#ended.then((how) => {
        clearTimeout(tooLate);
        fail(`ended with ${how}`);
      });
    });
  }

  /** The end of the program's standard error. */
  get log() {
    return this.#log;
  }

  get hasEnded() {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  kill(signal = 'SIGKILL') {
    this.#child.kill(signal);
  }

  /** Suspends the program until `thaw`. Its connections stay open. */
  freeze() {
    this.kill('SIGSTOP');
  }

  thaw() {
    this.kill('SIGCONT');
  }

  /** Kills the program, as a power cut would. */
  async stop() {
    this.kill();
    await this.#ended;
    running.delete(this);
  }
}

/** The environment without its `RESOURCES_` variables, which must not affect a test. */
function withoutSettings() {
  const others = Object.entries(process.env).filter(([name]) => !name.startsWith('RESOURCES_'));
  return Object.fromEntries(others);
}

const ADDRESS = /http:\/\/[^\s"]+\//;

/**
 * Waits until `program` serves the dashboard and is connected. Sets its `url`, and its `listen`,
 * with which a later program can take over the same address.
 */
async function serving(program, stream) {
  const [address] = await program.prints(ADDRESS, stream);
  program.url = address;
  program.listen = new URL(address).host;
  const readiness = new URL('readyz', address);
  await until(async () => {
    const response = await fetch(readiness);
    return response.ok && (await response.json()).alerts.state !== 'reading';
  });
  return program;
}

/**
 * Starts `resources up`, which runs all services in one process. It uses its own bus, with `hosts`
 * simulated hosts, or the broker at `brokerUrl`. With a broker, it runs an observer only if it gets
 * a `rules` file.
 */
export function startAll({ listen = '127.0.0.1:0', hosts, brokerUrl, rules, args = [] } = {}) {
  const program = new Program('resources', [
    ...['up', '--listen', listen, '--page-dir', DIST],
    ...(hosts === undefined ? [] : ['--simulate-hosts', String(hosts)]),
    ...(brokerUrl === undefined ? [] : ['--broker-url', brokerUrl]),
    ...(rules === undefined ? [] : ['--rules', rules]),
    ...(brokerUrl !== undefined && rules === undefined ? ['--no-observer'] : []),
    ...args,
  ]);
  return serving(program, 'stdout');
}

/** Starts the web server alone. */
export function startWeb(
  brokerUrl,
  { listen = '127.0.0.1:0', history = 'memory', args = [] } = {},
) {
  const program = new Program('resources-web', [
    ...['--broker-url', brokerUrl, '--listen', listen, '--page-dir', DIST],
    ...['--history', history, '--log', 'info'],
    ...args,
  ]);
  return serving(program, 'stderr');
}

export function startAnalyzer(brokerUrl, args = []) {
  return new Program('resources-analyzer', ['--broker-url', brokerUrl, '--log', 'warn', ...args]);
}

/** Starts simulated hosts, whose names are `prefix` and a number from 0001. */
export function startSimulation(brokerUrl, { hosts, prefix = 'sim-', args = [] }) {
  return new Program('resources', [
    ...['simulate', '--broker-url', brokerUrl, '--hosts', String(hosts), '--name-prefix', prefix],
    ...args,
  ]);
}
