/** What the page shows when all is well, and when something is wrong. */

import assert from 'node:assert/strict';
import { until } from './programs.mjs';

/** What the page announces while the way from hosts to page is open: many tests run no observer. */
const CALM = ['', 'Alerting is off.'];

export const LAST_KNOWN = /The values below are the last known\./;

/** The notice when analyses stop and the queue of measures does not say why. */
export const NO_ANALYSES = [
  /No new data since .+\./,
  /To find the cause, run:/,
  /resources doctor/,
  LAST_KNOWN,
];

/** Sentences about hosts of which no figures arrive. */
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

  /** The table shows changing figures, and nothing says that something is wrong. */
  async areGood() {
    const none = async (locator) => (await locator.count()) === 0;
    await until(() => none(this.notice));
    for (const text of [LATE, SILENT]) await until(() => none(this.message(text)));
    // A screen reader reads changes of an element that exists already.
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
   * One notice has these sentences, given as patterns; the header has these words for a
   * `link`, or blames none; and the tab says whether figures are live.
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
