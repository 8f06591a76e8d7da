/**
 * Checks the indicators with which the dashboard shows that data arrives, or why it does not: the
 * notice, the header, and the tab's title and icon.
 */

import assert from 'node:assert/strict';
import { until } from './programs.mjs';

/**
 * The announcements that are allowed while data arrives. Alerting may be off, as many tests run no
 * observer.
 */
const CALM = ['', 'Alerting is off.'];

export const LAST_KNOWN = /The values below are the last known\./;

/** The notice when analyses stop, and the queue of measures does not reveal the cause. */
export const NO_ANALYSES = [
  /No new data since .+\./,
  /To find the cause, run:/,
  /resources doctor/,
  LAST_KNOWN,
];

/** The messages about hosts whose samples do not arrive. */
export const LATE = /\d+ hosts? (is|are) late/;
export const SILENT = /\d+ hosts? (is|are) offline/;

export class Indicators {
  #stage;
  /** The icon of the tab while all is well. */
  #icon;

  constructor(stage) {
    this.#stage = stage;
  }

  get #page() {
    return this.#stage.page;
  }

  get notice() {
    return this.#page.locator('.notice');
  }

  message(text) {
    return this.#page.getByRole('status').filter({ hasText: text });
  }

  /** Waits until the table's values change, and no indicator reports a problem. */
  async areGood() {
    const none = async (locator) => (await locator.count()) === 0;
    await until(() => none(this.notice));
    for (const text of [LATE, SILENT]) await until(() => none(this.message(text)));
    // The status element must exist even when it is empty, as a screen reader announces only
    // changes of existing elements.
    await until(async () =>
      CALM.includes(await this.#page.locator('.page > [role=status]').textContent()),
    );
    await until(async () => !(await this.#page.title()).includes('not live'));
    await this.#stage.changes(() => {
      const cells = document.querySelectorAll('[data-cell="cpu"] .figure');
      return Array.from(cells, (cell) => cell.textContent).join(' ');
    });
    this.#icon = await this.#iconOfTab();
  }

  /**
   * Waits until the dashboard reports a failure. There must be exactly one notice, whose sentences
   * match the patterns in `notice`. The header must show `link`, given as
   * `[component, text, mood]`, or no failing component without it. The tab's title and icon must
   * say that the values are not live.
   */
  async areBad({ notice, link: [end, words, mood] = [] }) {
    try {
      await this.message(notice[0]).first().waitFor();
    } catch (cause) {
      const shown = JSON.stringify(await this.notice.allTextContents());
      throw new Error(`no notice has ${notice[0]}; the page has ${shown}`, { cause });
    }
    assert.equal(await this.notice.count(), 1);
    const whole = new RegExp(`^${notice.map(({ source }) => source).join(' ')}$`);
    const text = async () => (await this.notice.textContent()).replaceAll(/\s+/g, ' ').trim();
    await until(async () => whole.test(await text()));
    const faults = this.#page.getByRole('banner').locator('[data-link]');
    const state = this.#page.locator(`[data-link="${end}"] [data-mood="${mood}"]`);
    if (end === undefined) assert.equal(await faults.count(), 0);
    else await state.getByText(words, { exact: true }).waitFor();
    if (end !== 'analyzer') {
      await this.#page.locator('[data-link="analyzer"]').waitFor({ state: 'detached' });
    }
    await until(async () => (await this.#page.title()).startsWith('(not live'));
    await until(async () => (await this.#iconOfTab()) !== this.#icon);
    await this.#stage.picture(`notice-${words ?? 'no-data'}`.replaceAll(' ', '-'));
  }

  #iconOfTab() {
    return this.#page.locator('link[rel=icon]').getAttribute('href');
  }
}
