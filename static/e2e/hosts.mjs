/** Builds the measures of hosts that the tests publish themselves, so that every value is known. */

import { readFileSync } from 'node:fs';

const MANIFEST = readFileSync(new URL('../../Cargo.toml', import.meta.url), 'utf8');

/**
 * The version of the programs. The measures carry it, so that no tracker is outdated by accident.
 */
export const [, VERSION] = /^version = "(.+)"/m.exec(MANIFEST);

const GIB = 1024 ** 3;
const DAY_SECONDS = 86_400;

const ROLES = ['web', 'api', 'db', 'cache', 'worker', 'queue', 'build', 'edge', 'mail', 'store'];
const LOCATIONS = ['fra', 'ams', 'sin', 'nyc', 'gru'];

/**
 * The name of host `i`: web-1.fra.example.com, api-1.fra.example.com, … web-2.ams.example.com, …
 */
export function hostName(i) {
  const number = Math.floor(i / ROLES.length);
  return `${ROLES[i % ROLES.length]}-${1 + number}.${LOCATIONS[number % LOCATIONS.length]}.example.com`;
}

export const hostNames = (count) => Array.from({ length: count }, (_, i) => hostName(i));

const usage = (total_bytes, share) => ({
  total_bytes,
  used_bytes: Math.round(total_bytes * share),
});

/** A measure of `host` with every possible metric. Its levels are all LOW. */
export function measureOf(host, fields = {}) {
  const [role, , location] = host.split(/[-.]/);
  return {
    interval_ms: 1_000,
    cpu_percentage: 12,
    cores_percentage: [8, 16, 10, 14],
    cpu_modes_percentage: { user: 8, system: 3, iowait: 2, steal: 1 },
    load_average: [0.5, 0.4, 0.3],
    memory: { ...usage(16 * GIB, 0.12), cached_bytes: 9 * GIB, free_bytes: 5 * GIB },
    swap: usage(2 * GIB, 0.05),
    disks: [
      { mount_point: '/', ...usage(100 * GIB, 0.2), inodes: { total: 6_553_600, used: 412_340 } },
      { mount_point: '/var', ...usage(100 * GIB, 0.1) },
    ],
    block_devices: [
      {
        name: 'nvme0n1',
        reads_per_second: 12,
        writes_per_second: 85.5,
        read_bytes_per_second: 196_608,
        written_bytes_per_second: 1_400_832,
        busy_percentage: 3.4,
      },
    ],
    networks: [
      {
        interface: 'eth0',
        received_bytes_per_second: 90_000,
        transmitted_bytes_per_second: 30_000,
      },
    ],
    temperatures: [{ label: 'Package id 0', celsius: 42 }],
    uptime_seconds: 40 * DAY_SECONDS,
    processes: [
      { pid: 4211, name: 'postgres', cpu_percentage: 7, memory_bytes: GIB },
      { pid: 812, name: 'nginx', cpu_percentage: 2, memory_bytes: GIB / 8 },
    ],
    system: {
      os: 'Debian GNU/Linux 13',
      kernel: '6.12.57',
      cpu_model: 'AMD EPYC 7763',
      cores: 4,
      tracker_version: VERSION,
    },
    labels: { role, place: location },
    ...fields,
  };
}

/** One measure for each of `hosts`. Its interval is an hour, so the hosts do not become late. */
export const stillMeasures = (hosts) =>
  hosts.map((host) => [host, measureOf(host, { interval_ms: 3_600_000 })]);

/** Publishes a measure of `host` every second until it is stopped. */
export class LiveHost {
  #timer;

  static async start(publisher, host) {
    const live = new LiveHost();
    let sequence = 0;
    const sample = () => {
      const fields = { run: 'live', sequence, timestamp_ms: Date.now() };
      sequence += 1;
      return publisher.measures([[host, measureOf(host, fields)]]);
    };
    await sample();
    live.#timer = setInterval(sample, 1_000);
    return live;
  }

  async stop() {
    clearInterval(this.#timer);
  }
}
