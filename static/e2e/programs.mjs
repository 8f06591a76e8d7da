/**
 * The programs of this workspace. Each is a process of its own and is ended by its id.
 *
 * RESOURCES_BIN names `resources` (../target/debug/resources); the others lie beside it.
 */

import { spawn } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { dirname, resolve as resolvePath } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const here = (path) => fileURLToPath(new URL(path, import.meta.url));

const RESOURCES = process.env.RESOURCES_BIN ?? here('../../target/debug/resources');
const DIST = here('../dist');

/** Only a fault lets a test wait so long; a busy machine must not. */
export const PATIENCE_MS = Number(process.env.E2E_PATIENCE_MS ?? 90_000);

/** How much of a program's log an error shows. */
const LOG_SHOWN = 4_000;

/** Ended with this process, however it ends. */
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

  /** Starts one of this workspace by its name, or any other by its path. */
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
    // No test may depend on whether this machine needs a reboot or has a battery.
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

  /** The end of its standard error. */
  get log() {
    return this.#log;
  }

  get hasEnded() {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  kill(signal = 'SIGKILL') {
    this.#child.kill(signal);
  }

  /** Stops all it does until `thaw`; its connections stay open. */
  freeze() {
    this.kill('SIGSTOP');
  }

  thaw() {
    this.kill('SIGCONT');
  }

  /** Ends it as suddenly as a power cut. */
  async stop() {
    this.kill();
    await this.#ended;
    running.delete(this);
  }
}

/** Settings for Resources in the caller's environment must not change a test. */
function withoutSettings() {
  const others = Object.entries(process.env).filter(([name]) => !name.startsWith('RESOURCES_'));
  return Object.fromEntries(others);
}

const ADDRESS = /http:\/\/[^\s"]+\//;

/**
 * Waits until a program serves the page and is connected. Its `listen`, given to another program,
 * leads to the same address.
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
 * All parts in one process: over its own bus, with as many simulated hosts as wanted, or over a
 * broker. Over a broker it has an observer only with a file of `rules`.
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

/** The web server alone. */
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

/** Hosts named `prefix` and a number from 0001. */
export function startSimulation(brokerUrl, { hosts, prefix = 'sim-', args = [] }) {
  return new Program('resources', [
    ...['simulate', '--broker-url', brokerUrl, '--hosts', String(hosts), '--name-prefix', prefix],
    ...args,
  ]);
}
