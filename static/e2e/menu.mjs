/**
 * Opens a view from the menu "More views", by mouse or by keyboard. Each of the two `WAYS` returns
 * how many actions it took.
 */

import assert from 'node:assert/strict';

/** A control must be within this many presses of Tab to count as easy to reach. */
const MAX_TABS = 12;

const menu = (page) => page.getByRole('button', { name: 'More views' });
const entry = (page, name) => page.getByRole('banner').getByRole('link', { name });

/** Presses Tab until `control` has the focus. */
export async function tabTo(page, control, most = MAX_TABS) {
  await control.waitFor();
  for (let tabs = 0; !(await control.evaluate((one) => one === document.activeElement)); tabs++) {
    assert.ok(tabs < most, `${control} is too far away`);
    await page.keyboard.press('Tab');
  }
}

export const WAYS = {
  async mouse(page, name) {
    const controls = [menu(page), entry(page, name)];
    for (const control of controls) await control.click();
    return controls.length;
  },
  async keyboard(page, name) {
    const controls = [menu(page), entry(page, name)];
    for (const control of controls) {
      await tabTo(page, control);
      await page.keyboard.press('Enter');
    }
    return controls.length;
  },
};
