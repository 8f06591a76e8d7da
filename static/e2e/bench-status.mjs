/**
 * Measures the cost of 50 status pages of 50 entries, beside web servers with one page and with
 * none. All three read the same 2,500 checks, each with an outage in every second week of a year.
 * It needs Linux, and a release build in `RESOURCES_BIN`.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectPublisher } from './demo/nats.mjs';
import { startNats } from './installing-hub.mjs';
import { startAnalyzer, startWeb, until } from './programs.mjs';

const SECONDS = 120;
const FORTNIGHT_MS = 14 * 86_400_000;

const range = (length) => Array.from({ length }, (_, index) => index);
const dir = mkdtempSync(join(tmpdir(), 'resources-bench-'));
const running = [];
const keep = (part) => (running.unshift(part), part);

function sample(location, timestamp_ms, stateOf) {
  const items = range(500)
    .map((at) => location * 500 + at)
    .map((number) => ({ name: `c${number}`, ...stateOf(number) }));
  const lists = [{ kind: 'check', every_ms: 10_000, items }];
  return { host: `l${location}`, timestamp_ms, interval_ms: 5000, cpu_percentage: 1, lists };
}

/** The first entry of every page is the same check. */
function pageTable(page) {
  const entries = range(50).map(
    (at) => `{ check = "c${at && page * 50 + at}", name = "Entry ${at}" }`,
  );
  return `page.p${page}.show = [${entries.join(', ')}]\n`;
}

async function visit({ url }, page, document = '') {
  const response = await fetch(`${url}status/p/p${page}/${document}`);
  if (!response.ok) throw new Error(`${response.url}: ${response.status}`);
  return response.text();
}

/** The CPU time so far, in hundredths of a second. */
function ticks({ pid }) {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ');
  return Number(fields[13]) + Number(fields[14]);
}

try {
  const brokerUrl = await startNats({ keep }, { dir });
  keep(startAnalyzer(brokerUrl));
  const servers = [];
  for (const count of [0, 1, 50]) {
    const file = join(dir, `${count}.toml`);
    writeFileSync(file, range(count).map(pageTable).join(''));
    const options = { history: join(dir, `${count}.sqlite`), args: ['--status-page', file] };
    servers.push(keep(await startWeb(brokerUrl, options)));
  }
  const [, one, fifty] = servers;
  const publisher = keep(await connectPublisher(brokerUrl));
  const publish = (locations, ...rest) =>
    publisher.publish(
      'measure',
      locations.map((location) => sample(location, ...rest)),
    );
  const start = Date.now();
  for (let from = start - 26 * FORTNIGHT_MS; from < start; from += FORTNIGHT_MS) {
    const failed = from + FORTNIGHT_MS - 600_000;
    await publish(range(5), failed, () => ({ state: 'ok', since_ms: from }));
    await publish(range(5), failed + 600_000, () => ({ state: 'failed', since_ms: failed }));
  }
  const up = { state: 'ok', since_ms: start };
  let [shared, second] = [up, 0];
  const timer = setInterval(
    () => publish([second++ % 5], Date.now(), (number) => (number === 0 ? shared : up)),
    1000,
  );
  keep({ stop: async () => clearInterval(timer) });
  await until(async () => {
    const { state, incidents } = JSON.parse(await visit(fifty, 49, 'status.json'));
    return state === 'up' && incidents.length > 0;
  });

  for (const isFlapping of [false, true]) {
    const before = servers.map(ticks);
    for (const at of range(SECONDS)) {
      if (isFlapping && at % 10 === 0)
        shared = { state: at % 20 ? 'ok' : 'failed', since_ms: Date.now() };
      // Each page is open in a browser, which reloads it every minute.
      await Promise.all([
        sleep(1000),
        at % 60 < 50 && visit(fifty, at % 60),
        at % 60 === 0 && visit(one, 0),
      ]);
    }
    const used = servers.map((server, at) => ((ticks(server) - before[at]) / SECONDS).toFixed(1));
    console.log(
      `% of a core with 0, 1 and 50 pages${isFlapping ? ', while a check on all of them flaps' : ''}: ${used.join(', ')}`,
    );
  }
  const times = [[], []];
  for (const at of range(6000)) {
    const began = performance.now();
    await (at % 2 ? visit(fifty, (at >> 1) % 50) : visit(one, 0));
    times[at % 2].push(performance.now() - began);
  }
  for (const share of [0.5, 0.99]) {
    const found = times.map((all) => all.sort((a, b) => a - b)[share * all.length].toFixed(2));
    console.log(`ms for a request with 1 and 50 pages, quantile ${share}: ${found.join(', ')}`);
  }
  const memory = servers.map(
    ({ pid }) => /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1] >> 10,
  );
  console.log(`peak MiB with 0, 1 and 50 pages: ${memory.join(', ')}`);
} finally {
  for (const part of running) await part.stop();
  rmSync(dir, { recursive: true });
}
