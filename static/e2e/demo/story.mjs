/** Lists the incidents of the demo fleet, with their times. */

export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;

/** The most recent 01:10 local time that is at least an hour before `now`. */
function lastNight(now) {
  const time = new Date(now - HOUR).setHours(1, 10, 0, 0);
  return time > now - HOUR ? time - DAY : time;
}

/**
 * The incidents before `now`. An incident without `until` is ongoing, and the real observer raises
 * its alert.
 */
export function incidentsBefore(now) {
  const past = (from, minutes) => ({ from, until: from + minutes * MINUTE });
  const daysAgo = (days) => Math.floor((now - days * DAY) / HOUR) * HOUR;
  return [
    { host: 'nas', item: 'Example HDD 8TB A2', from: now - 5 * HOUR },
    { host: 'nas', item: 'paperless', from: now - 14 * MINUTE },
    { check: 'documents', cause: 'status 502', from: now - 14 * MINUTE },
    { host: 'backup', item: 'restic-prune.service', from: now - 2 * HOUR },
    { host: 'kiosk', resource: 'offline', from: now - 5 * MINUTE },
    { host: 'db', resource: 'cpu', ...past(lastNight(now), 38) },
    { check: 'shop', cause: 'status 503', ...past(lastNight(now) + 12 * MINUTE, 9) },
    { host: 'web-1', resource: 'memory', ...past(daysAgo(3), 50) },
    { host: 'pi', resource: 'offline', ...past(daysAgo(9), 130) },
    { check: 'dns', cause: 'no response within 10 s', ...past(daysAgo(9), 130) },
    { check: 'blog', cause: 'connection refused', ...past(daysAgo(16), 40) },
    { host: 'build', resource: 'cpu', ...past(daysAgo(21), 70) },
  ];
}

/** The messages with which the observer raised and cleared the alert of a past incident. */
export function alertMessages({ host, check, resource, cause, from, until }) {
  let condition = { host, kind: 'level', resource, level: 'HIGH', percentage: 96 };
  if (resource === 'offline') condition = { host, kind: 'silent' };
  if (check) {
    condition = {
      host: 'resources.checks',
      kind: 'failed',
      resource: `check:${check}`,
      note: cause,
    };
  }
  const alert = { id: `${check ?? host}-${from}`, since_ms: from, ...condition };
  const recovered = condition.level && { level: 'LOW', percentage: 24 };
  return [
    { ...alert, state: 'raised', timestamp_ms: from + (condition.level ? 5 * MINUTE : 15_000) },
    { ...alert, ...recovered, state: 'cleared', timestamp_ms: until },
  ];
}
