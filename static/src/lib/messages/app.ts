/** Defines the texts of the navigation, the tab's title and the empty states. */

import { isLoopback } from '../address';
import * as format from '../format';
import { alerts } from './alerts';

const CAVEATS = { stale: 'not live', off: 'alerting is off' } as const;

/** Why the number of open alerts may be wrong. */
export type Caveat = keyof typeof CAVEATS;

/** The title of the browser tab: `(not live, 2 alerts) nas · Resources`. */
export function title(openAlerts: number, caveat?: Caveat, shownName?: string): string {
  const subject = shownName === undefined ? 'Resources' : `${shownName} · Resources`;
  const parts = [caveat && CAVEATS[caveat], openAlerts > 0 && alerts(openAlerts)].filter(Boolean);
  return parts.length > 0 ? `(${parts.join(', ')}) ${subject}` : subject;
}

export const SETTINGS_LABEL = 'Settings';

export const NAVIGATION = {
  label: 'Main',
  sections: {
    host: 'Hosts',
    container: 'Services & hardware',
    check: 'Checks',
    alert: 'Alerts',
    settings: SETTINGS_LABEL,
  },
  open: (count: number) => `${format.count(count)} open`,
} as const;

export const HOST_VIEWS = { label: 'Show hosts as', table: 'Table', map: 'Map' } as const;

/** The menu with the other views. */
export const MORE = {
  label: 'More views',
  button: 'More',
  views: {
    table: 'Host table',
    map: 'Host map',
    compare: 'Compare hosts',
    wall: 'Wall display',
    status: 'Hub status',
    manual: 'Manual',
  },
} as const;

/** The label of the theme button, keyed by the theme that it switches to. */
export const THEME_LABELS = {
  light: 'Switch to the light theme',
  dark: 'Switch to the dark theme',
} as const;

/** The button beside a command. */
export const COPY_LABELS = { copy: 'Copy', copied: 'Copied' } as const;

export const outdatedTrackers = (count: number): string =>
  `${format.count(count)} outdated ${count === 1 ? 'tracker' : 'trackers'}`;

export const ADD_HOST = {
  heading: 'Add host',
  run: 'Run this on the hub:',
  next: 'It prints an install command. Run that command on the new host, which then appears here.',
} as const;

export const FIRST_HOST = { heading: 'The first host has arrived', text: 'Looking for more…' };

/**
 * While there is only one host, the dashboard opens with its page. This link appears on that page
 * when more hosts arrive.
 */
export const moreHosts = (count: number) => `Show all ${format.count(count)} hosts`;

export const LOADING = { heading: 'Loading this view…', text: '' };

export const NOT_LOADED = {
  heading: 'This view could not be loaded',
  text: 'The server may be down, or newer than this dashboard.',
};

export const NOT_SHOWN = {
  heading: 'This view failed',
  text: 'It received data that it cannot show. The other views still work.',
};

export const CONNECTING = { heading: 'Connecting to the server…', text: '' };

export const NO_SERVER = {
  heading: 'Nothing to show yet',
  text: 'Hosts appear here as soon as the dashboard is connected to the server.',
};

export const NO_HOST = {
  heading: 'No hosts yet',
  text: 'Start a tracker on each host that you want to monitor:',
  after: 'The host appears here about a second later.',
};

/**
 * The instructions for starting a tracker on another host. They suggest the host name in the
 * dashboard's URL as the broker's address, unless it is a loopback address, which the other host
 * cannot use.
 */
export function startTracker(dashboardHost: string): { command: string; fillIn: string } {
  const isUsable = dashboardHost !== '' && !isLoopback(dashboardHost);
  const broker = isUsable ? dashboardHost : 'BROKER';
  const urls = `amqp://USER:PASSWORD@${broker} for RabbitMQ and nats://USER:PASSWORD@${broker} for NATS`;
  const replace = isUsable
    ? `Replace USER and PASSWORD, and ${dashboardHost} if the broker runs elsewhere.`
    : 'Replace USER, PASSWORD and BROKER, the address at which that host reaches the broker.';
  return { command: 'resources-tracker --broker-url URL', fillIn: `URL is ${urls}. ${replace}` };
}
