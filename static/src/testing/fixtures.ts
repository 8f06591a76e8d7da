/** These fixtures provide hosts, alerts, sessions and settings for component tests. */

import type {
  AlertEntry,
  Alerting,
  AlertList,
  Analysis,
  Detail,
  Info,
  Labels,
  Level,
  Login,
  EnrolledHosts,
  MetricValue,
  PartSettings,
  Role,
  Silence,
} from '../lib/generated';

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** The time at which each test begins: noon in the local time zone. */
export const NOW_MS = new Date(2026, 5, 10, 12).getTime();

/** A host whose usage is given in percent. It samples once an hour, so it is never late. */
export interface TestHost {
  readonly host: string;
  readonly cpu: number;
  readonly memory: number;
  readonly disk: number;
  readonly labels?: Labels;
  readonly info?: Partial<Info>;
  readonly detail?: Partial<Detail>;
}

export function hostOf(host: string, more: Partial<TestHost> = {}): TestHost {
  return {
    host,
    cpu: 12,
    memory: 15,
    disk: 20,
    labels: { role: host.replace(/-.*/, '') },
    ...more,
  };
}

/** The default fleet. Each host has the start of its name as its `role` label. */
export const HOSTS = ['web-1', 'web-2', 'db-1', 'db-2', 'db-3', 'cache-1'].map((name) =>
  hostOf(name),
);

export const levelOf = (percentage: number): Level =>
  percentage >= 90 ? 'HIGH' : percentage >= 70 ? 'MEDIUM' : 'LOW';

export function analysisOf({ host, cpu, memory, disk }: TestHost): Analysis {
  const usage = (percentage: number) => ({ total_bytes: 1e11, used_bytes: percentage * 1e9 });
  return {
    host,
    timestamp_ms: NOW_MS - 1_000,
    interval_ms: HOUR_MS,
    level: levelOf(Math.max(cpu, memory, disk)),
    cpu_result: levelOf(cpu),
    cpu_percentage: cpu,
    memory: usage(memory),
    disks: [{ mount_point: '/', ...usage(disk) }],
    load_average: [0.5, 0.4, 0.3],
    networks: [
      {
        interface: 'eth0',
        received_bytes_per_second: 90_000,
        transmitted_bytes_per_second: 30_000,
      },
    ],
  };
}

export function metricsOf({ cpu, memory, disk }: TestHost): Record<string, MetricValue> {
  return {
    cpu: { value: cpu, unit: '%' },
    memory: { value: memory, unit: '%' },
    'disk:/': { value: disk, unit: '%' },
    load_1m: { value: 0.5, unit: '' },
    'network:eth0:received': { value: 90_000, unit: 'B/s' },
    'network:eth0:transmitted': { value: 30_000, unit: 'B/s' },
  };
}

type Problem = Omit<AlertEntry, 'id' | 'host' | 'since_ms' | 'timestamp_ms'>;

function threshold(resource: string, title: string, percentage: number): Problem {
  const text = { summary: `${title} at ${percentage}%`, cause: '' };
  return { kind: 'level', resource, level: levelOf(percentage), percentage, text };
}

export const PROBLEMS = {
  cpu: threshold('cpu', 'CPU', 96),
  disk: threshold('disk:/', 'Disk /', 93),
  memory: threshold('memory', 'Memory', 84),
  offline: { kind: 'silent', text: { summary: 'Offline', cause: '', predicate: 'is offline' } },
  clock: { kind: 'clock', text: { summary: 'The clock is wrong', cause: '' } },
} satisfies Record<string, Problem>;

/** Builds an alert, which by default began seven minutes ago. */
export function alertOf(id: string, host: string, more: Problem & Partial<AlertEntry>): AlertEntry {
  const since_ms = more.since_ms ?? NOW_MS - 7 * MINUTE_MS;
  return { id, host, since_ms, timestamp_ms: since_ms, ...more };
}

export const resolved = (alert: AlertEntry): AlertEntry => ({
  ...alert,
  cleared_ms: NOW_MS,
  reason: 'recovered',
});

export const ALERTING: Alerting = { state: 'on', last_sign_ms: NOW_MS, targets: [] };

export function alertListOf(alerts: AlertEntry[], more: Partial<AlertList> = {}): AlertList {
  return { status: { state: 'on' }, alerting: ALERTING, alerts, ...more };
}

export function silenceOf(host: string, more: Partial<Silence> = {}): Silence {
  return {
    id: `of-${host}`,
    host,
    from_ms: NOW_MS,
    until_ms: NOW_MS + HOUR_MS,
    by: 'Ada',
    ...more,
  };
}

const SIGNED_OUT = { can_sign_out: false, can_sign_out_everywhere: false };

function user(name: string, role: Role): Login {
  return { state: 'on', name, role, can_sign_out: true, can_sign_out_everywhere: true };
}

export const LOGINS = {
  /** Any visitor of a hub without users that is open on purpose. */
  anybody: { ...SIGNED_OUT, state: 'off', role: 'operator' },
  /** A local visitor of the package or Compose, before the first admin exists. */
  local: { ...SIGNED_OUT, state: 'off', role: 'viewer' },
  nobody: { ...SIGNED_OUT, state: 'needed' },
  link: { ...user('lobby', 'viewer'), can_sign_out_everywhere: false },
  viewer: user('vera', 'viewer'),
  operator: user('oscar', 'operator'),
  admin: user('ada', 'admin'),
} satisfies Record<string, Login>;

export function settingsOf(more: Partial<PartSettings> = {}): PartSettings {
  const service = 'resources-observer';
  return { editing: 'on', service, is_present: true, revision: 1, own: {}, page: {}, ...more };
}

export function enrollmentOf(more: Partial<EnrolledHosts> = {}): EnrolledHosts {
  return { revision: 1, is_served: true, has_relay: false, logins: [], ...more };
}

export const OFFLINE_DEFAULTS = {
  is_enabled: true,
  is_enabled_for_shutdown: true,
  is_often_off: false,
  delay: '15s',
  shutdown_delay: '1m',
};
