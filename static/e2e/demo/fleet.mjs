/**
 * Describes the demo fleet: the hosts and checks of a small company. A host's `cpu` is its usage at
 * night and at the busiest hour.
 */

const DEBIAN = ['Debian GNU/Linux 13', '6.12.57-amd64'];
const UBUNTU = ['Ubuntu 24.04', '6.8.0-88-generic'];
const PI = { system: ['Raspberry Pi OS 13', '6.12.47-v8'], model: 'Cortex-A76', drive: 'mmcblk0' };
const CLOUD = { system: UBUNTU, model: 'AMD EPYC 9454P', drive: 'vda', isVirtual: true };

/** A container is `[name, image, share of the host's CPU use, megabytes]`. */
const SHOP = [
  ['shop-app', 'example/shop:4.2', 0.55, 1150],
  ['shop-worker', 'example/shop:4.2', 0.2, 420],
  ['shop-cache', 'valkey:8', 0.05, 180],
];

/**
 * A disk is `[gigabytes, percent used]`, and a process `[name, share of the CPU use, megabytes]`.
 */
export const HOSTS = [
  {
    name: 'nas',
    labels: { role: 'storage', site: 'office' },
    ...{ system: DEBIAN, model: 'Intel Core i5-12400', cores: 6, cpu: [4, 19], memory: [32, 46] },
    disks: { '/': [500, 31], '/tank': [16_000, 72] },
    processes: [
      ['immich', 0.35, 2300],
      ['jellyfin', 0.25, 900],
      ['smbd', 0.15, 140],
    ],
    projects: {
      photos: [
        ['immich-server', 'immich-server:v2', 0.25, 1400],
        ['immich-ml', 'immich-machine-learning:v2', 0.12, 3100],
        ['immich-db', 'postgres:17', 0.05, 610],
      ],
      media: [['jellyfin', 'jellyfin:10.11', 0.25, 940]],
      documents: [
        ['paperless', 'paperless-ngx:2.20', 0.06, 720],
        ['paperless-cache', 'valkey:8', 0.01, 24],
      ],
      wiki: [['old-wiki', 'dokuwiki:2025', 0.04, 260]],
    },
    drives: ['Example SSD 500GB S4X1', ...['A1', 'A2', 'A3'].map((id) => `Example HDD 8TB ${id}`)],
    pool: 'tank',
    ups: 'rack',
  },
  ...['web-1', 'web-2'].map((name) => ({
    name,
    labels: { role: 'web', site: 'cloud', prod: '' },
    ...{ ...CLOUD, cores: 4, cpu: [7, name === 'web-1' ? 42 : 21], memory: [8, 52] },
    disks: { '/': [80, 44] },
    processes: [
      ['php-fpm', 0.7, 1500],
      ['caddy', 0.1, 70],
    ],
    projects: { shop: SHOP, proxy: [['caddy', 'caddy:2', 0.1, 75]] },
  })),
  {
    name: 'db',
    labels: { role: 'database', site: 'cloud', prod: '' },
    ...{ system: DEBIAN, model: 'AMD Ryzen 7 7700', cores: 8, cpu: [6, 22], memory: [64, 80] },
    disks: { '/': [100, 22], '/var/lib/postgresql': [900, 91] },
    processes: [
      ['postgres', 0.85, 38_000],
      ['pgbouncer', 0.05, 30],
    ],
    drives: ['Example NVMe 1TB N701', 'Example NVMe 1TB N702'],
    raid: 'md0',
  },
  {
    name: 'mail',
    labels: { role: 'mail', site: 'cloud' },
    ...{ ...CLOUD, cores: 2, cpu: [3, 14], memory: [4, 61] },
    disks: { '/': [160, 84] },
    processes: [
      ['rspamd', 0.5, 680],
      ['dovecot', 0.3, 310],
    ],
  },
  {
    name: 'vps',
    labels: { role: 'web', site: 'cloud' },
    ...{ ...CLOUD, cores: 2, cpu: [2, 9], memory: [4, 38] },
    disks: { '/': [40, 37] },
    processes: [
      ['node', 0.5, 390],
      ['traefik', 0.2, 85],
    ],
    projects: {
      blog: [
        ['ghost', 'ghost:6', 0.5, 400],
        ['ghost-db', 'mysql:8', 0.2, 470],
      ],
      proxy: [['traefik', 'traefik:3', 0.2, 90]],
    },
  },
  {
    name: 'build',
    labels: { role: 'ci', site: 'office' },
    ...{ system: UBUNTU, model: 'AMD Ryzen 9 7900', cores: 12, cpu: [1, 16], memory: [64, 24] },
    peak: 70,
    disks: { '/': [2000, 49] },
    processes: [
      ['cc1plus', 0.8, 5200],
      ['forgejo', 0.1, 450],
    ],
    projects: {
      git: [
        ['forgejo', 'forgejo:13', 0.1, 460],
        ['runner', 'forgejo-runner:11', 0.8, 5400],
      ],
    },
    drives: ['Example NVMe 2TB N955'],
  },
  {
    name: 'backup',
    labels: { role: 'storage', site: 'office' },
    ...{ system: DEBIAN, model: 'Intel N100', cores: 4, cpu: [3, 2], memory: [16, 18] },
    disks: { '/': [250, 12], '/srv/backup': [12_000, 66] },
    processes: [['restic', 0.8, 800]],
    drives: ['Example HDD 12TB B1', 'Example HDD 12TB B2'],
    raid: 'md0',
  },
  {
    name: 'pi',
    labels: { role: 'dns', site: 'office' },
    ...{ ...PI, cores: 4, cpu: [2, 6], memory: [4, 21] },
    disks: { '/': [32, 28] },
    processes: [
      ['pihole-FTL', 0.5, 95],
      ['unbound', 0.3, 40],
    ],
  },
  {
    name: 'kiosk',
    labels: { role: 'display', site: 'shop' },
    ...{ ...PI, cores: 4, cpu: [3, 18], memory: [4, 44] },
    disks: { '/': [32, 41] },
    processes: [['chromium', 0.85, 1100]],
  },
];

/** `from` has the hosts that run the check, `ms` its usual response time. */
const PUBLIC = { from: ['nas', 'vps'], certificateDays: 61, group: 'Public' };
const OFFICE = { from: ['nas'], group: 'Office' };

export const CHECKS = [
  { name: 'shop', title: 'My Shop', target: 'https://shop.example.com', ms: 140, ...PUBLIC },
  { name: 'api', target: 'https://api.example.com', ms: 65, ...PUBLIC },
  { name: 'blog', target: 'https://blog.example.com', ms: 210, ...PUBLIC },
  {
    name: 'imap',
    title: 'Mail (IMAP)',
    target: 'tls://mail.example.com:993',
    ms: 48,
    ...PUBLIC,
    certificateDays: 6,
  },
  { name: 'photos', target: 'https://photos.example.com', ms: 32, ...OFFICE, certificateDays: 44 },
  {
    name: 'documents',
    title: 'Paperless',
    target: 'http://documents.example.com',
    ms: 55,
    ...OFFICE,
  },
  { name: 'router', target: 'ping://router.example.com', ms: 0.8, ...OFFICE },
  { name: 'dns', target: 'dns://pi.example.com/example.com', ms: 4, ...OFFICE },
];
