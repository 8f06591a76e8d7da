/**
 * Sets up the demo's status page, notification channel, thresholds and job, as an admin would in
 * the dashboard.
 */

import { readFileSync } from 'node:fs';
import { until } from '../programs.mjs';

const LOGO = readFileSync(new URL('logo.png', import.meta.url), 'base64');

export const PASSWORD = 'correct horse';
export const USERS = { admin: 'ada', operator: 'oscar', viewer: 'vera' };

export async function configure({ api, url, receiverUrl }, fleet) {
  const set = (part, ...edits) =>
    api('POST', `settings/${part}/changes`, {
      edits: edits.map(([path, value]) => ({ path: path.split('.'), value })),
    });

  await set(
    'status',
    ['title', 'Example Shop'],
    ['logo', `data:image/png;base64,${LOGO}`],
    [
      'show',
      [
        { check: 'shop', name: 'Online shop', group: 'Website' },
        { check: 'api', name: 'API', group: 'Website' },
        { check: 'blog', name: 'Blog', group: 'Website' },
        { check: 'imap', name: 'Email' },
      ],
    ],
  );
  if (fleet.length === 1) return;

  const token = crypto.randomUUID();
  await set(
    'rules',
    ['reaction.phone', { type: 'ntfy', url: `${receiverUrl}alerts` }],
    ['route', [{ to: ['phone'] }]],
    ['host.nas.display_name', 'Büro NAS'],
    ['host.kiosk.display_name', 'Shop kiosk'],
    ['host.db.memory', { raise: 95 }],
    ['host.db.disk', { raise: 97 }],
    ['job.nightly-backup', { token, display_name: 'Nightly backup', cron: '0 3 * * *' }],
  );
  const ping = async (signal, body) =>
    (await fetch(`${url}ping/${token}/${signal}`, { method: 'POST', body })).ok;
  await until(() => ping('start'));
  await ping('0', 'Files: 48 new, 112 changed\nAdded to the repository: 310 MiB');
  await set('hosts', ['host.nas.note', 'In the office cupboard. Spare drives are in the drawer.']);
}
