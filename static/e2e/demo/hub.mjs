/**
 * Starts a real hub, and feeds it the demo fleet's samples. None of its programs monitors the host
 * that it runs on.
 */

import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { startNats, startServing } from '../installing-hub.mjs';
import { Program, startAnalyzer, startSimulation, startWeb, until } from '../programs.mjs';
import { HOSTS } from './fleet.mjs';
import { connectPublisher } from './nats.mjs';
import { sampleOf } from './samples.mjs';
import { configure, PASSWORD, USERS } from './settings.mjs';
import { alertMessages, DAY, HOUR, incidentsBefore, MINUTE } from './story.mjs';

/**
 * The past samples, as `[age, interval]`. Older ones are further apart, so that a month loads
 * quickly.
 */
const MONTH = [
  [30 * DAY, 10 * MINUTE],
  [26 * HOUR, MINUTE],
  [70 * MINUTE, 5000],
  // A sparkline has gaps unless its samples are as close as the live ones.
  [2 * MINUTE, 1000],
];
const FIRST_DAY = [[20 * MINUTE, 5000]];

/** Optimised programs store a month within a minute; a debug build takes much longer. */
const LOAD_TIMEOUT_MS = 20 * MINUTE;

/**
 * Starts a hub with its data in `dir`, or resumes the hub whose data is there. If `hosts` exceeds
 * the demo fleet, the rest are simulated. A single host is healthy; a larger fleet has the
 * incidents of `story.mjs`. A test may pass another `fleet`, and another way to `setUp` the hub.
 */
export async function startDemo({
  dir,
  hosts = 10,
  month = true,
  interval = 1000,
  listen,
  fleet = HOSTS.slice(0, hosts),
  setUp = configure,
}) {
  const running = [];
  const keep = (part) => (running.unshift(part), part);
  const startFile = join(dir, 'start');
  const isNew = !existsSync(startFile);
  const hub = await startPrograms(dir, listen, isNew, keep);
  const publisher = keep(await connectPublisher(hub.brokerUrl));
  const outlines = await readOutlines(join(dir, 'outlines'));

  if (isNew) writeFileSync(startFile, String(Math.floor(Date.now() / 5000) * 5000));
  const start = Number(readFileSync(startFile, 'utf8'));
  const past = pastTimes(start, month ? MONTH : FIRST_DAY);
  const incidents = (hosts > 1 ? incidentsBefore(start) : []).filter(
    ({ until }) => !(until < past[0].time),
  );
  const world = { start, incidents, ...outlines };
  const publish = ({ time, interval }, sequence, members, checkerItems) => {
    const samples = members.map((host) =>
      sampleOf(host, time, interval, { ...world, checkerItems }),
    );
    const numbered = samples.filter(Boolean).map((one) => ({ ...one, run: 'demo', sequence }));
    return publisher.publish('measure', numbered);
  };
  const currentStep = () => Math.floor((Date.now() - start) / interval);
  let step = isNew ? 0 : currentStep();
  // A late timer leaves out no sample, which would be a gap in the charts.
  const publishLive = () => {
    const sent = [];
    for (; step <= currentStep(); step += 1) {
      const moment = { time: start + step * interval, interval };
      sent.push(publish(moment, past.length + step, fleet, readChecker(dir)));
    }
    return Promise.all(sent);
  };

  // Publish the live sample first and then the past, newest first. The observer evaluates only a
  // host's newest sample, so past incidents raise no alerts.
  await publishLive();
  const timer = setInterval(publishLive, interval);
  keep({ stop: async () => clearInterval(timer) });
  await setUp(hub, fleet);
  if (isNew && fleet.length > 0) {
    const ended = incidents.filter(({ until }) => until).sort((a, b) => a.from - b.from);
    await publisher.publish('alert', ended.flatMap(alertMessages));
    for (let i = past.length - 1; i >= 0; i--) await publish(past[i], i, fleet);
    const oldest = `hosts/${fleet[0].name}/history?resource=cpu&points=1&from=${past[0].time}&to=${past[1].time}`;
    const isStored = async () => (await hub.api('GET', oldest)).series[0].average[0] !== null;
    await until(isStored, LOAD_TIMEOUT_MS);
  }
  if (hosts > fleet.length) {
    const args = ['--interval', `${interval}ms`, '--all-lists'];
    keep(startSimulation(hub.brokerUrl, { hosts: hosts - fleet.length, prefix: 'node-', args }));
  }
  const stop = async () => {
    for (const part of running) await part.stop();
  };
  return { ...hub, publish: publisher.publish, stop };
}

function pastTimes(start, tiers) {
  return tiers.flatMap(([age, interval], i) => {
    const length = (age - (tiers[i + 1]?.[0] ?? 0)) / interval;
    return Array.from({ length }, (_, step) => ({ time: start - age + step * interval, interval }));
  });
}

async function startPrograms(dir, listen, isNew, keep) {
  const path = (name) => join(dir, name);
  const file = (name, text) => (writeFileSync(path(name), text), path(name));
  const settingsDir = path('settings');
  const settings = ['--settings-dir', settingsDir];
  const users = ['--users', path('users.sqlite')];
  mkdirSync(path('checker'), { recursive: true });
  mkdirSync(settingsDir, { recursive: true });
  for (const [role, name] of isNew ? Object.entries(USERS) : []) {
    const password = ['--password-file', file('password', PASSWORD)];
    const args = ['user', ...users, 'add', name, '--role', role, ...password];
    await keep(new Program('resources', args)).prints(/.+/);
  }

  // The broker's credentials name its port, which is new at each start.
  rmSync(path('nats'), { recursive: true, force: true });
  const brokerUrl = await startNats({ keep }, { dir });
  const state = ['--state', path('observer.sqlite')];
  keep(startAnalyzer(brokerUrl, settings));
  keep(new Program('resources-observer', ['--broker-url', brokerUrl, ...state, ...settings]));
  const checks = ['--checks', file('checks.toml', ''), '--output-dir', path('checker')];
  keep(new Program('resources-checker', [...checks, ...settings]));
  keep(await startServing({ dir, settingsDir, file }, brokerUrl));
  const args = [...users, ...settings, '--add-host-command', 'sudo resources host add'];
  const { url } = keep(
    await startWeb(brokerUrl, { listen, history: path('history.sqlite'), args }),
  );

  const receiver = createServer((_, response) => response.end('{}'));
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  keep({ stop: async () => void receiver.close().closeAllConnections() });

  let cookie = '';
  async function api(method, route, body) {
    const headers = { 'content-type': 'application/json', cookie };
    const request = { method, headers, body: JSON.stringify(body) };
    const response = await fetch(`${url}api/v1/${route}`, request);
    if (!response.ok) throw new Error(`${method} ${route}: ${await response.text()}`);
    cookie = response.headers.getSetCookie()[0]?.split(';')[0] ?? cookie;
    return response.json();
  }
  await api('POST', 'session', { name: USERS.admin, password: PASSWORD });
  const receiverUrl = `http://127.0.0.1:${receiver.address().port}/`;
  return { url, brokerUrl, receiverUrl, cookie, api };
}

/**
 * Returns the real descriptions of the collectors' lists. They are taken from a simulated sample,
 * on a separate broker that the hub does not read.
 */
async function readOutlines(dir) {
  const running = [];
  const keep = (program) => (running.push(program), program);
  const brokerUrl = await startNats({ keep }, { dir });
  const listener = keep(
    new Program('resources', ['listen', '#.measure', '--broker-url', brokerUrl]),
  );
  const printed = listener.prints(/^\{.*/);
  await listener.prints(/listening/, 'stderr');
  keep(startSimulation(brokerUrl, { hosts: 1, args: ['--with-lists', '100', '--all-lists'] }));
  const { lists, system } = JSON.parse((await printed)[0]).body;
  await Promise.all(running.map((program) => program.stop()));
  rmSync(dir, { recursive: true });
  const outlines = Object.fromEntries(lists.map((list) => [list.kind, list]));
  return { outlines, version: system.tracker_version };
}

/** The results of checks that were added in the dashboard, with their values by column name. */
function readChecker(dir) {
  const path = join(dir, 'checker/check.json');
  if (!existsSync(path)) return [];
  const { columns, items = [] } = JSON.parse(readFileSync(path, 'utf8'));
  const named = (values) => values.map((value, i) => [columns[i].name, value ?? undefined]);
  return items.map((item) => ({ ...item, values: Object.fromEntries(named(item.values ?? [])) }));
}
