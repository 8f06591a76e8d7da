/**
 * Starts the parts of a hub that add hosts, NATS and `resources hub serve`, and stands in for the
 * hosts that run its install commands.
 */

import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { Program, until } from './programs.mjs';

const run = promisify(execFile);

const CONFIG = new URL('../../deploy/nats/server.conf', import.meta.url);

function natsServer() {
  const dirs = [...process.env.PATH.split(delimiter), '/usr/sbin'];
  const paths = [process.env.RESOURCES_TEST_NATS, ...dirs.map((one) => `${one}/nats-server`)];
  const found = paths.find((path) => path && existsSync(path));
  if (!found) throw new Error('No nats-server on this machine: run "make setup".');
  return found;
}

/** Starts the broker of `hub`, and returns the URL of its services. */
export async function startNats(stage, { dir }) {
  const making = new Program('resources', [
    'hub',
    'nats',
    '1',
    dir,
    '--group',
    String(process.getgid()),
  ]);
  await until(() => making.hasEnded);
  const config = readFileSync(CONFIG, 'utf8')
    .replace('port: 4222', 'listen: "127.0.0.1:-1"')
    .replace('/var/lib/resources-nats', dir)
    .replaceAll('/etc/resources', dir);
  writeFileSync(join(dir, 'nats/server.conf'), config);
  const nats = stage.keep(new Program(natsServer(), ['-c', join(dir, 'nats/server.conf')]));
  const [, address] = await nats.prints(/client connections on (\S+)/, 'stderr');
  const [url] = ['services-url', 'system-url'].map((name) => {
    const file = join(dir, 'nats', name);
    writeFileSync(file, readFileSync(file, 'utf8').replace('localhost:1', address));
    return readFileSync(file, 'utf8').trim();
  });
  return url;
}

export async function startServing(hub, brokerUrl) {
  const program = new Program('resources', [
    ...['hub', 'serve', '--broker-url', brokerUrl, '--settings-dir', hub.settingsDir],
    ...['--certificates', join(hub.dir, 'tls'), '--address', '127.0.0.1', '--port', '0'],
    // A stub suffices, as these tests never run the tracker that the installer contains.
    ...['--tracker', hub.file('tracker', '#!/bin/sh\n'), '--log', 'info'],
  ]);
  await program.prints(/handling the dashboard's requests/, 'stderr');
  return program;
}

/**
 * Runs the download of the install command `line` as the host `name` would, and returns the
 * installer.
 */
export async function fetchInstaller(line, name) {
  const curl = line.replace(/ \| sudo sh$/, '').replace('$(uname -n)', name);
  return (await run('sh', ['-c', curl])).stdout;
}

/**
 * Makes the requests to the hub that the installer `script` would make, and starts a real tracker
 * with its credentials. The tests of `resources-cli` run the script itself.
 */
export async function install(hub, script) {
  const variable = (name) => new RegExp(`^${name}='?(.*?)'?$`, 'm').exec(script)[1];
  const derive = (purpose) =>
    createHash('sha256')
      .update(`${variable('key')}:${purpose}:${variable('nonce')}`)
      .digest('hex');
  const report = (step) =>
    run('curl', [
      ...['-fsSk', '--noproxy', '*', '--pinnedpubkey', variable('pin')],
      `${variable('hub_url')}?step=${derive(step)}`,
    ]);
  await report('ready');
  const url = variable('broker_url').replace(/'".*"'/, derive('password'));
  const tracker = new Program('resources-tracker', [
    ...['--broker-url', url, '--broker-ca-file', join(hub.dir, 'tls/authority.pem')],
    ...['--host', variable('host'), '--label', 'from=tracker', '--interval', '500ms'],
  ]);
  await report('started');
  return tracker;
}
