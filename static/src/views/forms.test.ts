/** These tests cover what all forms share: unsaved changes, conflicts, and the wording of errors. */

import { describe, expect, it } from 'vitest';
import type { Edit, SettingsPart } from '../lib/generated';
import type { SettingsTable } from '../lib/settings/values';
import { failure } from '../testing/api';
import {
  all,
  button,
  click,
  dialog,
  field,
  fill,
  go,
  hash,
  open,
  press,
  submit,
  text,
} from '../testing/dashboard';
import { hostOf, LOGINS, NOW_MS, settingsOf } from '../testing/fixtures';

const QUESTION = 'Discard your changes?';
const url = { hidden: true, hint: 'https://shop.example.com' };

/** Opens a settings tab. If `theirs` is given, another user saves it just before the first save. */
async function openTab(tab: string, part: SettingsPart, page = {}, theirs?: SettingsTable) {
  let state = settingsOf({ page });
  const saved: Edit[] = [];
  const { api } = await open(`#/settings?tab=${tab}`, {
    login: LOGINS.admin,
    hosts: [hostOf('db'), hostOf('web')],
    routes: (api) => {
      api.on(`GET settings/${part}`, () => state);
      api.on('GET checks/*', () => failure(404, 'there is no such check'));
      api.on('GET /status/status.json', () => ({ incidents: [] }));
      api.on(`POST settings/${part}/changes`, ({ body }) => {
        const { seen, edits } = body as { seen: number; edits: Edit[] };
        if (theirs) state = settingsOf({ page: theirs, revision: 2 });
        if (seen < state.revision)
          return failure(
            409,
            'eve changed this in the meantime; review their change, then save again',
          );
        saved.push(...edits);
        return { id: 3, at_ms: NOW_MS, by: 'ada', edits: [] };
      });
    },
  });
  return { api, saved };
}

const isUnloadHeld = () => !dispatchEvent(new Event('beforeunload', { cancelable: true }));

describe('unsaved changes', () => {
  it.each([
    ['Escape', () => press('{Escape}')],
    ['Cancel', () => click(button('Cancel'))],
    ['a navigation', () => go('#/alerts')],
  ])('in a dialog survive %s until they are discarded', async (_name, leave) => {
    await openTab('checks', 'checks');
    await click(button('Add check'));
    await fill(field('Address'), 'shop');
    await leave();
    expect(text(dialog())).toContain(QUESTION);
    await click(button('Keep editing'));
    expect([field('Address').value, isUnloadHeld()]).toEqual(['shop', true]);
    await leave();
    await click(button('Discard'));
    expect([all('dialog'), isUnloadHeld()]).toEqual([[], false]);
  });

  it('do not exist once the text is deleted again, or saved', async () => {
    await openTab('checks', 'checks');
    await click(button('Add check'));
    await fill(field('Address'), 'shop');
    await fill(field('Address'), '');
    await click(button('Cancel'));
    expect(all('dialog')).toEqual([]);
    await click(button('Add check'));
    await fill(field('Address'), 'shop');
    await submit();
    expect([all('dialog'), isUnloadHeld()]).toEqual([[], false]);
  });

  it('in a view hold back a change of tab', async () => {
    await openTab('status', 'status');
    await fill(field('Title'), 'Shop');
    await go('#/settings?tab=files');
    expect([hash(), field('Title').value]).toEqual(['#/settings?tab=status', 'Shop']);
    await click(button('Discard'));
    expect(hash()).toBe('#/settings?tab=files');
  });
});

describe("saving again after a conflict keeps the other user's change", () => {
  const token = { hidden: true };

  it.each<[string, SettingsPart, SettingsTable, SettingsTable]>([
    ['check', 'checks', { url, slow: '1s' }, { url, every: '5m' }],
    ['job', 'rules', { token, every: '1h', grace: '5m' }, { token, every: '2h' }],
  ])('of a %s', async (kind, part, opened, theirs) => {
    const { saved } = await openTab(
      'checks',
      part,
      { [kind]: { a: opened } },
      { [kind]: { a: theirs } },
    );
    await click(button('Actions for a'));
    await click(button('Edit…'));
    await fill(field('Name'), 'Mine');
    await submit();
    expect(text(dialog())).toContain('then save again.');
    await submit();
    expect(saved).toEqual([{ path: [kind, 'a'], value: { ...theirs, display_name: 'Mine' } }]);
  });

  it.each([
    ['role=web', { role: 'web', prod: '' }],
    ['', { prod: '' }],
  ])("of a host's labels, with “%s” typed", async (typed, value) => {
    const file = (labels: object) => ({ host: { db: { labels } } });
    const theirs = file({ role: 'db', prod: '' });
    const { saved } = await openTab('machines', 'hosts', file({ role: 'db' }), theirs);
    await click(button('Actions for db'));
    await click(
      button(/^Edit name/, document.querySelector<HTMLElement>('[data-open]') ?? undefined),
    );
    await fill(field('Labels'), typed);
    await submit();
    await submit();
    expect(saved).toEqual([{ path: ['host', 'db', 'labels'], value }]);
  });

  it('of the status page', async () => {
    const [db, web] = ['db', 'web'].map((host) => ({ host, name: host }));
    const theirs = { description: 'Theirs', show: [{ ...db, group: 'Data' }, web] };
    const { saved } = await openTab('status', 'status', { show: [db] }, theirs);
    await fill(field('Title'), 'Mine');
    await fill(field('Public name'), 'Database');
    await click(button('Publish'));
    await click(button('Publish'));
    expect(saved).toEqual([
      { path: ['show'], value: [{ host: 'db', name: 'Database', group: 'Data' }, web] },
      { path: ['title'], value: 'Mine' },
    ]);
  });
});

it("a server's errors name fields by their labels", async () => {
  const { api } = await openTab('checks', 'checks');
  await click(button('Add check'));
  await fill(field('Address'), 'shop');
  for (const [key, error, shown] of [
    ['display_name', '`display_name`: the name is empty', 'The name is empty.'],
    [
      'every',
      '`every`: "display_name" is not a duration; write 2s',
      '"display_name" is not a duration; enter 2s.',
    ],
    [
      'password',
      '`password` needs a user; add user = "NAME"',
      'This field needs a user; fill in “Username”.',
    ],
    ['password', 'it is not used after url changed', 'It is not used after “Address” changed.'],
  ]) {
    const body = { error, field: ['check', 'shop', key] };
    api.on('POST settings/checks/changes', () => Response.json(body, { status: 400 }));
    await submit();
    expect(all('.form-problem').map((one) => text(one))).toEqual([shown]);
  }
});

it.each([
  [0, 'Asia/Tokyo'],
  [2, undefined],
])('a status page with %i earlier changes gets the time zone %s', async (revision, zone) => {
  const { api } = await open('#/settings?tab=status', {
    login: LOGINS.admin,
    hosts: [hostOf('db')],
    routes: (api) => {
      api.on('GET settings/rules', () => settingsOf({ page: { time_zone: 'Asia/Tokyo' } }));
      api.on('GET settings/status', () => settingsOf({ revision }));
      api.on('POST settings/status/changes', () => ({ id: 3, at_ms: NOW_MS, by: 'a', edits: [] }));
    },
  });
  await click(field(/^db/));
  await click(button('Publish'));
  const [{ edits }] = api.sent('POST settings/status/changes') as [{ edits: Edit[] }];
  expect(edits.find(({ path }) => path[0] === 'time_zone')?.value).toBe(zone);
});
