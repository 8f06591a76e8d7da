/**
 * Generates the samples of the demo fleet. Each depends only on its host and time, so that all runs
 * look alike.
 */

import { CHECKS } from './fleet.mjs';
import { DAY, HOUR, MINUTE } from './story.mjs';

const MB = 1e6;
const GB = 1e9;

/** A number from 0 to 1 that depends only on `key` and `step`. */
function random(key, step = 0) {
  let hash = step | 0;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b);
  return ((hash ^ (hash >>> 13)) >>> 0) / 2 ** 32;
}

/** Drifts smoothly between -1 and 1, with a new direction every `period`. */
function drift(key, time, period) {
  const step = Math.floor(time / period);
  const share = time / period - step;
  return 2 * (random(key, step) * (1 - share) + random(key, step + 1) * share) - 1;
}

/** A factor that drifts around 1. */
const noise = (key, time) => 1 + 0.2 * drift(key, time, 40 * MINUTE) + 0.2 * drift(key, time, 4000);

/** How busy the company is: from 0 at night to 1 on a weekday afternoon. */
function activity(time) {
  const date = new Date(time);
  const hour = date.getHours() + date.getMinutes() / 60;
  return Math.sin((Math.PI * (hour - 3)) / 24) ** 4 * (date.getDay() % 6 === 0 ? 0.55 : 1);
}

const round = (value) => Math.round(100 * value) / 100;
const usage = (total, percent) => ({
  total_bytes: total,
  used_bytes: Math.round((total * percent) / 100),
});

/**
 * The sample of `host` at `time`, or nothing while it is offline. `world` has the demo's `start`,
 * its `incidents`, and the `outlines` of the collectors' lists by kind.
 */
export function sampleOf(host, time, interval, world) {
  const { name, cores } = host;
  const ongoing = world.incidents.filter(({ from, until }) => from <= time && !(until <= time));
  const incident = (what) =>
    ongoing.find((one) => one.host === name && (one.item ?? one.resource) === what);
  if (incident('offline')) return undefined;

  const [quiet, busy] = host.cpu;
  const isPeak = random(`${name} peak`, Math.floor(time / (4 * MINUTE))) < 0.02;
  const usual = (quiet + (busy - quiet) * activity(time)) * noise(name, time);
  const cpu = incident('cpu') ? 96 + drift(name, time, MINUTE) : usual + isPeak * (host.peak ?? 30);
  const memory = incident('memory') ? 96 : host.memory[1] + cpu / 8 + 2 * drift(name, time, DAY);
  const memoryBytes = host.memory[0] * 2 ** 30;
  const rate = (key, perPercent) => Math.round(cpu * perPercent * noise(name + key, time));
  const days = (time - world.start) / DAY;
  const outage = world.incidents.find((one) => one.host === name && one.resource === 'offline');
  const boot = outage?.until <= time ? outage.until : world.start - (35 + 60 * random(name)) * DAY;
  const moment = { ...world, host, time, days, cpu, boot, rate, incident, ongoing };

  return {
    host: name,
    timestamp_ms: time,
    interval_ms: interval,
    cpu_percentage: round(cpu),
    cores_percentage: Array.from({ length: cores }, (_, i) =>
      round(Math.min(100, cpu * noise(name + i, time))),
    ),
    cpu_modes_percentage: {
      user: round(0.75 * cpu),
      system: round(0.25 * cpu),
      iowait: round(rate('wait', 3) / 100),
      steal: 0,
    },
    load_average: [1.1, 1, 0.9].map((factor) => round((factor * cpu * cores) / 100)),
    memory: {
      ...usage(memoryBytes, memory),
      cached_bytes: usage(memoryBytes, 0.7 * (100 - memory)).used_bytes,
      free_bytes: usage(memoryBytes, 0.3 * (100 - memory)).used_bytes,
    },
    swap: usage(2 ** 31, 6 * random(name)),
    disks: Object.entries(host.disks).map(([mount_point, [size, percent]]) => ({
      mount_point,
      ...usage(size * GB, percent * (1 + days / 400)),
    })),
    block_devices: [
      {
        name: host.drive ?? 'nvme0n1',
        reads_per_second: rate('read', 2),
        writes_per_second: rate('write', 5),
        read_bytes_per_second: rate('read', 90_000),
        written_bytes_per_second: rate('write', 140_000),
        busy_percentage: rate('write', 30) / 100,
      },
    ],
    networks: [
      {
        interface: 'eth0',
        received_bytes_per_second: rate('in', 60_000),
        transmitted_bytes_per_second: rate('out', 110_000),
      },
    ],
    temperatures: host.isVirtual ? [] : [{ label: 'CPU', celsius: round(38 + 0.4 * cpu) }],
    uptime_seconds: Math.round((time - boot) / 1000),
    processes: [...host.processes, ['systemd', 0.02, 14], ['sshd', 0.01, 9]].map(
      ([process, share, megabytes]) => ({
        pid: 400 + Math.round(9000 * random(process)),
        name: process,
        cpu_percentage: round(share * cpu),
        memory_bytes: megabytes * MB,
      }),
    ),
    system: {
      os: host.system[0],
      kernel: host.system[1],
      cpu_model: host.model,
      cores,
      tracker_version: world.version,
    },
    labels: host.labels,
    lists: Object.entries(ITEMS).flatMap(([kind, itemsOf]) => {
      const items = itemsOf(moment);
      return items?.length ? [listOf(world.outlines[kind], items, interval)] : [];
    }),
  };
}

/** Puts the items' `values`, which are given by column name, in the order of the outline. */
function listOf(outline, items, interval) {
  const ordered = (values) => outline.columns.map(({ name }) => round(values[name]));
  return {
    ...outline,
    every_ms: Math.max(outline.every_ms, interval),
    // JSON turns the NaN of a missing value into null.
    items: items.map((item) => ({ ...item, values: item.values && ordered(item.values) })),
  };
}

const OK = { state: 'ok' };
const failure = (incident, text, problem) =>
  incident && { state: 'failed', since_ms: incident.from, text, problem };

function containers({ host, time, days, cpu, boot, rate, incident }) {
  return Object.entries(host.projects ?? {}).flatMap(([project, members]) =>
    members
      .filter(([name]) => name !== 'old-wiki' || days < -6)
      .map(([name, image, share, megabytes]) => ({
        name,
        ...{ ...OK, text: 'running', since_ms: Math.round(boot) },
        ...failure(incident(name), 'unhealthy', 'is unhealthy'),
        facts: { project, image, engine: 'docker' },
        values: {
          cpu: share * cpu * (0.9 + 0.1 * drift(name, time, 7000)),
          memory: megabytes * MB * (1 + 0.08 * drift(host.name + name, time, 3 * HOUR)),
          read_bytes: rate(`${name} read`, 70_000 * share),
          written_bytes: rate(`${name} write`, 110_000 * share),
          received: rate(`${name} in`, 50_000 * share),
          transmitted: rate(`${name} out`, 90_000 * share),
          restarts: 0,
          oom_kills: 0,
        },
      })),
  );
}

function drives({ host, time, days, cpu, incident }) {
  return host.drives?.map((name, i) => {
    const isFailing = incident(name) !== undefined;
    const sectors = { reallocated: 112 * isFailing, pending: 8 * isFailing, uncorrectable: 0 };
    return {
      name,
      ...OK,
      ...failure(incident(name), '8 unreadable sectors', 'is failing'),
      facts: { device: name.includes('NVMe') ? `/dev/nvme${i}` : `/dev/sd${'abcd'[i]}` },
      values: {
        temperature: Math.round(33 + 6 * random(name) + cpu / 15 + drift(name, time, HOUR)),
        hours: Math.round(9000 + 20_000 * random(name) + 24 * days),
        ...(name.includes('HDD') ? sectors : { wear: Math.round(14 * random(name)), spare: 100 }),
      },
    };
  });
}

function checks({ host, time, days, start, incidents, ongoing, checkerItems }) {
  const items = CHECKS.filter(({ from }) => from.includes(host.name)).map((check) => {
    const { name, target, title, group } = check;
    const outage = ongoing.find((one) => one.check === name);
    const recovery = incidents.find((one) => one.check === name && one.until <= time)?.until;
    const ms = check.ms * noise(name + host.name, time) * (1 + 0.3 * activity(time));
    const daysLeft = (incidents.length ? check.certificateDays : check.certificateDays + 20) - days;
    const phases = { lookup: 2, connect: 0.15 * ms, answer: 0.5 * ms, transfer: 0.05 * ms };
    return {
      name,
      ...{ ...OK, since_ms: recovery ?? Math.min(time, start - 30 * DAY * (incidents.length > 0)) },
      ...failure(outage, outage?.cause),
      read_ms: time,
      facts: { target, display_name: title, group, every_ms: '30000' },
      values: {
        duration: ms,
        ...(target.startsWith('http') && phases),
        ...(target.startsWith('ping') && { loss: 0 }),
        ...(daysLeft && { tls: 0.3 * ms, certificate_days: daysLeft }),
        certificate_left: Math.min(100, daysLeft / 0.9),
      },
    };
  });
  return host.name === 'nas' ? [...items, ...(checkerItems ?? [])] : items;
}

/** For each kind of list, the function that returns its items. */
const ITEMS = {
  container: containers,
  smart: drives,
  check: checks,
  service: ({ host, incident }) => [
    ...['ssh', 'cron', ...(host.projects ? ['docker'] : [])].map((unit) => ({
      name: `${unit}.service`,
      ...OK,
    })),
    ...[failure(incident('restic-prune.service'), 'exited with 1')]
      .filter(Boolean)
      .map((failed) => ({ name: 'restic-prune.service', ...failed })),
  ],
  zpool: ({ host, days }) => {
    const used = 72 * (1 + days / 400);
    const space = { used, size: 16_000 * GB, free: 160 * GB * (100 - used) };
    const values = { ...space, device_errors: 0, data_errors: 0 };
    return host.pool && [{ name: host.pool, ...OK, text: 'ONLINE', values }];
  },
  raid: ({ host }) =>
    host.raid && [{ name: host.raid, ...OK, values: { disks: 2, active: 2, failed: 0, spare: 0 } }],
  ups: ({ host, cpu }) => {
    const values = { charge: 100, runtime: 2400 - 9 * cpu, load: 22 + cpu / 5 };
    return host.ups && [{ name: host.ups, ...OK, text: 'on mains', values }];
  },
  pressure: ({ rate }) =>
    ['cpu', 'io', 'memory'].map((name) => ({
      name,
      values: { some: rate(name, 4) / 100, full: rate(name, 1) / 100 },
    })),
  reboot: ({ host, days }) => {
    const isDue = host.name === 'vps' && days > -2;
    const due = { state: 'warning', text: 'linux-image-generic', problem: 'after an upgrade' };
    return [{ name: 'required', ...(isDue ? due : OK) }];
  },
};
