/** These tests cover the comparison view with unknown hosts and with history turned off. */

import { describe, expect, it } from 'vitest';
import { field, fill, go, one, open, press, text } from '../testing/dashboard';

const row = (host: string) => text(one(`[data-compared="${host}"]`));

describe('comparing hosts', () => {
  it('says which hosts and labels do not exist', async () => {
    await open('#/compare?hosts=web-1,nobody,%3Cb%3E&resource=received');
    expect(row('web-1')).toContain('B/s');
    for (const host of ['nobody', '<b>']) expect(row(host)).toContain('No host has this name');
    await fill(field('Add a host or a label'), 'wbe-2');
    await press('{Enter}');
    expect(text()).toContain('No host has the name or label “wbe-2”.');
    await go('#/compare?label=role=none');
    expect(text()).toContain('There is no host with the label role=none.');
  });

  it('has live samples while history is off', async () => {
    await open('#/compare?hosts=web-1,nobody', { snapshot: { history: { state: 'off' } } });
    expect(text()).toContain('History is off on this server.');
    expect(row('web-1')).toContain('12.0%');
    expect(row('nobody')).toContain('No host has this name');
  });
});
