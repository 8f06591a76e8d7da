/**
 * These tests cover what the dashboard shows around or in place of a view: the alerting state,
 * notices about the hub, the empty fleet, signing in, and redirects in the manual.
 */

import { describe, expect, it } from 'vitest';
import type { Alerting } from './lib/generated';
import type { Api } from './testing/api';
import {
  all,
  button,
  click,
  field,
  fill,
  go,
  hash,
  names,
  one,
  open,
  pass,
  text,
} from './testing/dashboard';
import { ALERTING, LOGINS, NOW_MS } from './testing/fixtures';

const LAST_KNOWN = 'The values below are the last known.';

describe('the state of alerting', () => {
  async function isInEveryView(alerting: Alerting, message: string) {
    const server = await open('#/', { alertsMessage: { alerting } });
    server.api.on('GET history', () => ({}));
    for (const view of ['', 'map', 'hosts/web-1', 'compare', 'status', 'alerts', 'wall']) {
      await go(`#/${view}`);
      expect(text(one(view === 'wall' ? '.problem' : '[data-alerting]')), view).toContain(message);
    }
    return server;
  }

  it('is off in every view without an observer, and no list is an all-clear', async () => {
    const server = await isInEveryView({ ...ALERTING, state: 'off' }, 'Alerting is off.');
    expect(text()).not.toContain('No open alert');
    await go('#/alerts');
    expect(names('heading')).toContain('No alerts can be raised');
    server.update({ alertsMessage: {} });
    await pass();
    expect(names('heading')).toContain('No active alerts');
    expect(all('[data-alerting]')).toEqual([]);
  });

  it('names a channel that keeps failing in every view', async () => {
    const phone = {
      name: 'phone',
      kind: 'ntfy',
      last_failure_ms: NOW_MS,
      failing_since_ms: NOW_MS,
    };
    await isInEveryView({ ...ALERTING, targets: [phone] }, 'Notifications to phone keep failing.');
  });
});

describe('the notice', () => {
  it('offers to sign in while a reverse proxy refuses requests', async () => {
    let isExpired = true;
    await open('#/', {
      routes: (api) => {
        api.on('GET session', () => (isExpired ? new Response('', { status: 401 }) : api.login));
      },
    });
    expect(text(one('.notice'))).toContain('The reverse proxy asks you to sign in.');
    expect(text(button('Sign in', one('.notice')))).toBe('Sign in');
    isExpired = false;
    await pass(10_000);
    expect(text()).not.toContain('reverse proxy');
  });

  it('lets a form keep its input while the user signs in at a reverse proxy', async () => {
    const server = await open('#/alerts');
    server.api.on('POST silences', () => new Response('', { status: 403 }));
    await click(button('Add silence'));
    await fill(field('Find a host, label, check or group'), 'web-1');
    await click(button('Silence'));
    expect(text(one('dialog a[target=_blank]'))).toContain('Sign in with a new tab');
  });

  it('says that the broker accepts no messages of the server', async () => {
    const server = await open('#/');
    server.push({
      type: 'link',
      link: { state: 'blocked', reason: 'low on disk', since_ms: NOW_MS },
    });
    await pass(5_000);
    expect(text(one('.notice'))).toBe(
      `The broker is low on memory or disk space and accepts no messages. Reason: low on disk. ${LAST_KNOWN}`,
    );
    expect(text(one('header [data-link=broker] [data-mood=waiting]'))).toContain('blocked');
    expect(document.title).toMatch(/^\(not live/);
    server.push({ type: 'link', link: { state: 'up', since_ms: Date.now() } });
    await pass(5_000);
    expect(all('.notice')).toEqual([]);
    expect(document.title).not.toContain('not live');
  });

  it('keeps values live when the server knows that no tracker is sending', async () => {
    const server = await open('#/');
    server.push({ type: 'pipeline', pipeline: { state: 'idle', since_ms: NOW_MS } });
    await pass(5_000);
    expect(text(one('.notice'))).toMatch(/No new data since .+\./);
    expect(text()).not.toContain(LAST_KNOWN);
    expect(document.title).not.toContain('not live');
  });
});

describe('the dashboard without a host', () => {
  it('shows the command of the server that adds one', async () => {
    await open('#/', { hosts: [], snapshot: { add_host_command: 'sudo resources host add' } });
    expect(names('heading')).toContain('No hosts yet');
    expect(text(one('main code'))).toBe('sudo resources host add');
  });

  it('suggests the broker at the address of the dashboard', async () => {
    const name = 'dashboard.example.com';
    await open('#/', { hosts: [], snapshot: { add_host_command: '' }, origin: `http://${name}` });
    expect(text()).toContain(`amqp://USER:PASSWORD@${name} for RabbitMQ`);
    expect(text()).toContain(
      `Replace USER and PASSWORD, and ${name} if the broker runs elsewhere.`,
    );
  });
});

describe('signing in', () => {
  it('asks for no password where others could read it', async () => {
    const https_remedy = { text: 'This request used plain HTTP.', command: 'resources setup' };
    await open('#/', { login: { ...LOGINS.nobody, state: 'needs_https', https_remedy } });
    expect(names('heading')).toContain('Signing in needs HTTPS');
    expect(text()).toMatch(/This request used plain HTTP\..*resources setup/);
    expect(all('form')).toEqual([]);
  });

  it('is closed when the file of users is missing', async () => {
    await open('#/', {
      login: { ...LOGINS.nobody, state: 'no_users' },
      routes: (api) => {
        api.on('GET first-admin', () => ({ state: 'users_lost' }));
      },
    });
    expect(names('heading')).toContain('Nobody can sign in');
  });

  it.each(['needed', 'no_users'] as const)(
    'offers the certificate of the hub’s own CA: %s',
    async (state) => {
      const routes = (api: Api) => {
        api.on('GET first-admin', () => ({ state: 'possible' }));
      };
      await open('#/', { login: { ...LOGINS.nobody, state }, routes });
      expect(all('main a')).toEqual([]);
      await open('#/', { login: { ...LOGINS.nobody, state, has_own_ca: true }, routes });
      expect(one('main a').getAttribute('href')).toBe('resources-ca.crt');
    },
  );

  it('says why signing out failed', async () => {
    const { api } = await open('#/', { login: LOGINS.viewer });
    api.on('DELETE session', () => Promise.reject(new TypeError('Failed to fetch')));
    await click(button('Signed in as vera'));
    await click(button('Sign out'));
    expect(names('alert').join()).toContain('The server cannot be reached.');
  });
});

describe('the manual', () => {
  it('opens the new page at a former address', async () => {
    await open('#/manual/disks');
    expect(names('heading')).toContain('Monitor drives and hardware');
    expect(hash()).toMatch(/^#\/manual\/hardware/);
  });
});
