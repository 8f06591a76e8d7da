/** Defines the texts for adding and managing hosts. */

import * as format from '../format';
import type { InstallCommand, InstallStage, Tracker } from '../generated';
import type { TrackerHosts } from '../hosts/trackers';
import { hosts } from './common';

export const ACTIONS = {
  menu: 'Actions',
  silence: 'Silence…',
  pause: 'Pause alerts',
  pauseHint: 'Raises no alerts for this host until you resume them',
  resume: 'Resume alerts',
  edit: 'Edit name, labels and note…',
  remove: 'Remove…',
  paused: 'Alerts are paused for this host, even if it goes offline.',
} as const;

export const INSTALL_COMMAND = {
  add: 'Add host',
  rename: (host: string) => `Change the host name of ${host}`,
  renameText:
    'The host name identifies this host in URLs, filters and the API. To change it, you run a command on the host; its history and settings move to the new name.',
  displayName: 'To change only how it is shown:',
  setDisplayName: 'Set a display name',
  newName: 'New host name',
  options: 'Options',
  name: 'Host name',
  nameHint: 'Defaults to the host’s own name. You can set a display name later.',
  address: 'Hub address',
  addressHint: 'The address that the host connects to. A DNS name keeps working if the hub moves.',
  noAddress: 'The hub does not know how other hosts reach it. Enter its DNS name or IP address.',
  relay: 'Connect through the dashboard’s HTTPS port (relay)',
  checker: 'Also run checks from this host (installs the checker)',
  failureLogs: 'Send the last log lines of failures (they may contain secrets)',
  logsNeedInspector: 'Log lines need the inspector. Install it, or turn off log lines',
  noInspector: 'Skip the inspector, which reads containers and drives as root',
  replace: 'Replace the existing host with this name',
  merge: 'Merge with the host that already uses the new name',
  get: 'Get command',
  another: 'Add another host',
  revoke: 'Revoke command',
  replaced: (command: InstallCommand) =>
    `The unused command for ${subjectOf(command)} no longer works.`,
  busy: (command: InstallCommand) =>
    `The installer is running on ${subjectOf(command)}, and only one command is valid at a time. Try again when it has finished.`,
  takeOver: 'Cancel that installation',
  stillValid: (command: InstallCommand) =>
    command.asked.upgrade
      ? 'The upgrade command is still valid, and only one command is valid at a time. If you revoke it, a host that is being upgraded right now rolls back.'
      : `The install command for ${subjectOf(command)} is still valid, and only one command is valid at a time.`,
  revokeOther: 'Revoke it and continue',
  lost: 'This command no longer works: the hub was restarted, or a newer command replaced it.',
} as const;

const subjectOf = ({ host, asked }: InstallCommand) =>
  asked.former_host ?? host ?? asked.host ?? 'a new host';

export const STEPS = {
  run: ({ asked }: InstallCommand) =>
    `Run this on ${asked.upgrade ? 'each host' : (asked.former_host ?? asked.host ?? 'the new host')}:`,
  variants: 'How the tracker runs',
  systemd: 'Linux',
  docker: 'Docker',
  launchd: 'macOS',
  powershell: 'Windows',
  notes: {
    systemd: '',
    docker: '',
    launchd: 'macOS support is experimental.',
    powershell: 'Run it in PowerShell as administrator. Windows support is experimental.',
  },
  systems: 'macOS and Windows',
  missing: (systems: string[]) => `This hub has no tracker for ${systems.join(' or ')}.`,
  ports: 'Ports to open on the hub:',
  port: (port: number, index: number) => `${port}/tcp (${index === 0 ? 'installer' : 'metrics'})`,
  noPorts: 'No ports need to be opened on the host.',
  relayed: 'No port to open: the host connects through the dashboard’s HTTPS port.',
  secret: (minutes: number) =>
    `Keep the command secret. It works once and expires in ${format.count(minutes)} min; you can close this dialog meanwhile.`,
  reusable: (minutes: number) =>
    `Share the command only with the hosts’ administrators. It works on any number of hosts, and expires in ${format.count(minutes)} min; you can close this dialog meanwhile.`,
  hidden: 'The command is shown only over HTTPS, or on the hub itself.',
  refused: 'The hub refused a host:',
  open: (host: string) => `Open ${host}`,
} as const;

const STAGES: Readonly<Record<InstallStage, (host: string) => string>> = {
  preparing: () => 'Creating the command…',
  ready: () => 'Waiting for the host…',
  fetched: (host) => `${host} has downloaded the installer…`,
  starting: (host) => `Waiting for the first sample from ${host}…`,
  live: (host) => `${host} is online.`,
  name_refused: () => 'This host name is already in use.',
  failed: () => 'The command failed.',
  expired: () => 'The command has expired.',
  cancelled: () => 'The command was revoked.',
};

export const stage = (command: Pick<InstallCommand, 'stage' | 'host'>): string =>
  STAGES[command.stage](command.host ?? '');

export const BY_COMMAND = {
  notServed:
    'The dashboard cannot create the command itself, because “resources hub serve” is not running.',
  noAdmin: 'Once there is an admin, the dashboard shows the command directly.',
  notAdmin: 'Only admins get the command directly from the dashboard.',
  name: 'Host name (optional)',
  run: 'Run this on the hub:',
  next: 'It prints an install command. Run that on the host.',
  nextUpgrade: 'It prints an upgrade command. Run that on each host.',
  withoutHub: 'If the broker’s server has the package “resources”, run this there:',
  ownName: 'For a tracker that you installed by hand, set RESOURCES_HOST there instead.',
  command: 'sudo resources host add',
} as const;

export const NEEDS_BROKER = {
  text: 'This server monitors only its own host. To add hosts, move it into a hub, with its history, users and settings.',
  steps: [
    ['Stop this server, and back it up in the clone of Resources:', 'make backup'],
    [
      'Restore it with Docker Compose:',
      [
        'docker compose build',
        'docker compose down',
        'docker compose run --rm -T hub restore - < data/backup.tar.gz',
        'docker compose up -d --wait',
      ].join('\n'),
    ],
    ['Then open that hub under its name or IP address:', './open-hub.sh ADDRESS'],
    [
      'Or, instead of Compose, install the package and run:',
      'sudo resources restore data/backup.tar.gz',
    ],
  ],
  manual: 'Move from make run',
} as const;

export const TRACKERS = {
  upgrade: 'Upgrade trackers',
  how: 'An upgrade keeps the host’s credentials, settings and unsent samples, and rolls back if the new tracker does not come up. If a tracker was installed as a package, use the package manager instead.',
  version: (tracker: Tracker | undefined) =>
    tracker?.state === 'absent' ? 'No tracker' : `Tracker ${tracker?.version ?? 'version unknown'}`,
  outdated: 'Outdated',
  upgraded: 'Upgraded',
  offline: 'Offline',
  more: (count: number) => `and ${format.count(count)} more`,
  older: (version: string, hub: string) => `Tracker ${version} is older than the hub (${hub}).`,
  summary({ outdated, current, unknown }: TrackerHosts, hub: string): string {
    const [count, total] = [outdated.length, outdated.length + current.length + unknown.length];
    const subject =
      total === 1 ? 'The tracker' : `${format.count(count)} of ${format.count(total)} trackers`;
    return [
      count > 0 && `${subject} ${count === 1 ? 'is' : 'are'} older than the hub (${hub}).`,
      unknown.length > 0 && `The tracker’s version is unknown on ${hosts(unknown.length)}.`,
      total > 0 && total === current.length && `All trackers are up to date with the hub (${hub}).`,
    ]
      .filter(Boolean)
      .join(' ');
  },
} as const;

export const WRONG_NAME = 'Use letters, digits, “-” and “_”, with single dots between them.';

export const OWN_TRACKER = {
  rename:
    'This host is the hub. To change its host name, set RESOURCES_HOST in /etc/resources/tracker.env and restart resources-tracker. Its history stays under the old name.',
  maybe:
    'This host has no credentials of its own. If it is the hub, set RESOURCES_HOST for its tracker instead; with Docker Compose, in .env.',
} as const;

const RETURNS = 'The host reappears with its next sample unless you stop its tracker first.';

export const REMOVE = {
  heading: (host: string) => `Remove ${host}`,
  submit: 'Remove',
  busy: 'Removing…',
  what: 'This deletes the host’s history, uptime, alerts and dashboard settings. Status pages and their past reports lose its entries that were added in the dashboard, with their incidents and notes. Checks that it ran keep their uptime. It cannot be undone.',
  credentials: 'Its credentials are revoked, so its tracker can no longer send samples.',
  cluster:
    'The cluster’s credentials are revoked, so none of its nodes can send samples. Their history stays.',
  hub: `This host is the hub, whose credentials stay valid. ${RETURNS}`,
  noCredentials: `It shares its credentials with the hub or a cluster, so they stay valid. ${RETURNS}`,
  notServed: `The dashboard cannot revoke its credentials, because “resources hub serve” is not running. ${RETURNS}`,
  byCommand: 'To revoke its credentials too, run this on the hub:',
  done: (host: string) => `${host} was removed.`,
  uninstall: 'To uninstall the tracker on Linux or macOS, run this on that host:',
  uninstaller: 'sudo /etc/resources/uninstall-tracker',
  left: 'Some of its settings could not be deleted:',
} as const;

export const EDIT = {
  heading: (host: string) => `Edit ${host}`,
  displayName: 'Display name',
  displayNameHint: 'Shown in the dashboard and in notifications. It can be in any language.',
  hostName: 'Change host name…',
  labels: 'Labels',
  example: 'production\nrole=web',
  hint: 'One per line: a tag, or name=value. They appear with the host’s next sample.',
  fromTracker: 'Set by the tracker:',
  fromFile: 'Set in the hub’s file:',
  wins: 'A label entered here overrides one with the same name.',
  note: 'Note',
  noteHint: 'Everybody who can see this host can read it.',
  noName: (line: string) => `the label “${line}” has no name; enter a tag, or name=value`,
  twice: (name: string) => `the label “${name}” appears twice; keep one`,
} as const;

export const LIST = {
  heading: 'Hosts',
  help: 'Add hosts, set their display names and labels, or remove them.',
  find: 'Find a host',
  none: 'No host matches.',
  empty: 'No host has sent a sample yet.',
  left: (problem: string) =>
    `Some settings still use the former name of a renamed or removed host: ${problem}. The hub keeps retrying.`,
  more: (count: number) => `${format.count(count)} more. Search to find them.`,
  hub: 'This hub',
  cluster: 'Cluster credentials',
  away: 'No data',
} as const;
