/**
 * Describes the hubs whose layout is tested. Each has options for `startDemo`, the names of the
 * things whose pages are opened, and the number of alerts to wait for.
 */

import { HOSTS } from './demo/fleet.mjs';
import { PASSWORD } from './demo/settings.mjs';

const LONG_NAME = 'production-eu-central-kubernetes-worker-pool-highmem-0001';
const LONG_HOST = `${LONG_NAME}.internal.example.com`;
const SECRET = '0123456789abcdef'.repeat(2);
const LONG_WORD = 'Kundendatenbankreplikationsserverraumtemperaturaufzeichnung';
const LONG_TITLE = 'The second replica of the order database in the old office';

const set = ({ api }, part, ...edits) =>
  api('POST', `settings/${part}/changes`, {
    edits: edits.map(([path, value]) => ({ path, value })),
  });

const job = (title) => [
  ['job', 'nightly-backup'],
  { token: crypto.randomUUID(), display_name: title, cron: '0 3 * * *' },
];

async function setUpLongNames(hub) {
  await set(
    hub,
    'rules',
    job(LONG_TITLE),
    [['reaction', LONG_NAME], { type: 'ntfy', url: hub.receiverUrl + LONG_WORD }],
    [['host', 'nas', 'display_name'], LONG_WORD],
    [['host', LONG_HOST, 'memory'], { raise: 10, clear: 5, hold: '0s' }],
    [['host', LONG_HOST, 'disk'], { raise: 20, clear: 15, hold: '1h' }],
  );
  const check = { url: hub.receiverUrl + LONG_WORD, display_name: LONG_WORD, group: LONG_TITLE };
  await set(
    hub,
    'checks',
    [['check', LONG_NAME], check],
    [['check', 'paused'], { ...check, enabled: false }],
  );
  const entries = [
    { check: LONG_NAME, name: LONG_WORD, group: LONG_TITLE },
    { host: LONG_HOST, name: LONG_TITLE },
    { check: 'paused', name: LONG_NAME },
  ];
  const german = {
    title: LONG_TITLE,
    language: 'de',
    target: 99.9,
    secret: SECRET,
    domains: ['status.a-customer-with-a-very-long-name.example'],
    show: [...entries, { checks: [LONG_NAME, 'paused'], needed: 1, name: 'Bestellverwaltung' }],
  };
  await set(
    hub,
    'status',
    [['title'], LONG_WORD],
    [['show'], entries],
    [['page', 'kunde'], german],
  );
  await hub.api('POST', 'people/users', { name: LONG_NAME, role: 'viewer', password: PASSWORD });
  await hub.api('POST', 'silences', { host: 'nas', for_ms: 3_600_000, reason: LONG_WORD });
}

const [nas] = HOSTS;
const long = {
  ...nas,
  name: LONG_HOST,
  labels: { role: LONG_WORD, [LONG_NAME]: '' },
  disks: { [`/var/lib/${LONG_WORD}`]: [500, 31] },
  processes: [[LONG_WORD, 0.5, 900]],
  projects: { [LONG_NAME]: [[LONG_WORD, `registry.example.com/${LONG_NAME}:1`, 0.2, 400]] },
  drives: [LONG_TITLE],
};

export const HUBS = {
  'no item': { options: { hosts: 0, setUp: () => {} } },
  'one new item': {
    options: {
      hosts: 1,
      fleet: HOSTS.filter(({ name }) => name === 'mail'),
      setUp: (hub) => set(hub, 'rules', job('Nightly backup')),
    },
    ...{ host: 'mail', job: 'nightly-backup' },
  },
  'the demo fleet': {
    options: {},
    host: 'nas',
    check: 'shop',
    item: 'container:paperless',
    job: 'nightly-backup',
    alerts: 3,
  },
  'very long names': {
    options: { hosts: 2, fleet: [nas, long], setUp: setUpLongNames },
    ...{
      host: LONG_HOST,
      check: LONG_NAME,
      job: 'nightly-backup',
      alerts: 3,
      silenced: 'nas',
      item: `container:${LONG_WORD}`,
      isEditable: true,
      secret: SECRET,
    },
  },
};
