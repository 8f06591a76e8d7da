/**
 * Runs the demo fleet until it is stopped, after `cargo build --workspace`:
 *
 *     npm run demo -- [--hosts 1|10|1000] [--first-day] [--interval MS]
 *                     [--listen ADDRESS] [--data DIR]
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { startDemo } from './hub.mjs';
import { PASSWORD, USERS } from './settings.mjs';

const { values } = parseArgs({
  options: {
    hosts: { type: 'string', default: '10' },
    'first-day': { type: 'boolean' },
    interval: { type: 'string', default: '1000' },
    listen: { type: 'string' },
    data: { type: 'string' },
  },
});

const dir = resolve(values.data ?? mkdtempSync(join(tmpdir(), 'resources-demo-')));
if (!values.data) process.on('exit', () => rmSync(dir, { recursive: true, maxRetries: 3 }));

const { url, receiverUrl } = await startDemo({
  dir,
  hosts: Number(values.hosts),
  month: !values['first-day'],
  interval: Number(values.interval),
  listen: values.listen,
});
console.log(`Open ${url} and sign in as ${USERS.admin} with the password "${PASSWORD}".`);
console.log(`${receiverUrl} accepts notifications and checks.`);
