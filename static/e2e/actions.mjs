/**
 * Counts how many actions a user needs for a task, by mouse and by keyboard. The tests call such a
 * task a `job`.
 *
 * An action is one click or key that opens, chooses or submits. Typing and moving the focus do not
 * count.
 */

import assert from 'node:assert/strict';
import { it, journey } from './tiers.mjs';

/** A control that needs more presses of Tab counts as unreachable. */
const MAX_TABS = 150;

/** Operates controls by mouse or by keyboard, and counts the actions. */
class Hands {
  count = 0;
  #page;

  /** `way` is `mouse` or `keyboard`. */
  constructor(page, way) {
    this.#page = page;
    this.way = way;
  }

  /** Uses a link, button, summary, checkbox or radio button. */
  async use(control) {
    this.count += 1;
    if (this.way === 'mouse') return control.click();
    const type = await control.getAttribute('type');
    await this.#reach(control);
    return this.#page.keyboard.press(type === 'checkbox' || type === 'radio' ? 'Space' : 'Enter');
  }

  /** Chooses the option with `label` of a `select`. */
  async choose(control, label) {
    this.count += 1;
    if (this.way === 'mouse') return control.selectOption({ label });
    await this.#reach(control);
    await this.#page.keyboard.type(label);
    return assert.equal((await control.locator('option:checked').textContent()).trim(), label);
  }

  /** Replaces the text of a field. */
  async type(field, text) {
    if (this.way === 'keyboard') await this.#reach(field);
    await field.fill(text);
  }

  /** Moves the focus with Tab, and with the arrows within a group of radio buttons. */
  async #reach(control) {
    await control.waitFor();
    const nextKey = (element) => {
      const focused = document.activeElement;
      if (focused === element) return undefined;
      const isRadio = element.type === 'radio' && focused.type === 'radio';
      const group = (one) => one.name || one.closest('fieldset');
      if (isRadio && group(focused) === group(element)) return 'ArrowDown';
      const isBefore =
        focused.compareDocumentPosition(element) === Node.DOCUMENT_POSITION_PRECEDING;
      return isBefore ? 'Shift+Tab' : 'Tab';
    };
    for (let keys = 0; keys < MAX_TABS; keys += 1) {
      const key = await control.evaluate(nextKey);
      if (key === undefined) return;
      await this.#page.keyboard.press(key);
    }
    assert.fail(`the keyboard does not reach ${control}`);
  }
}

/**
 * Registers two tests of a task that may take at most `most` actions: a `journey` by mouse, and an
 * `it` by keyboard. `work` gets the `Hands` for `stage.page`, opens the dashboard, does the task
 * and checks the result. It can put `hands.way` into the names of what it creates, so that the two
 * tests do not collide.
 */
export function job(stage, name, most, work) {
  for (const [way, register] of Object.entries({ mouse: journey, keyboard: it })) {
    register(`${name} in at most ${most} actions by ${way}`, async (test) => {
      const hands = new Hands(stage.page, way);
      await work(hands);
      test.diagnostic(`${hands.count} actions`);
      assert.ok(hands.count > 0 && hands.count <= most, `${hands.count} actions`);
    });
  }
}
