/** The manual, which the page serves itself. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { fleetAddress, overflow, until, useStage } from './harness.mjs';
import { WAYS } from './menu.mjs';

describe('the manual', () => {
  const stage = useStage();

  const heading = (name) => stage.page.getByRole('heading', { name, exact: true });
  const isAtTop = (name) =>
    until(() =>
      heading(name).evaluate(
        (one) => one === document.activeElement && one.getBoundingClientRect().top < 200,
      ),
    );

  it('opens from the menu, finds a topic, and follows links to headings', async () => {
    const { page } = stage;
    const origins = new Set();
    page.on('request', (request) => origins.add(new URL(request.url()).origin));
    await page.goto(fleetAddress());
    await WAYS.mouse(page, 'Manual');
    await page.getByRole('searchbox', { name: 'Find a topic' }).fill('page search');
    await stage.isAccessible('manual-topics');
    await page.getByRole('link', { name: 'Search', exact: true }).click();
    await isAtTop('Search');
    await stage.isAccessible('manual-page');
    await page.getByRole('link', { name: 'usual range' }).click();
    await page.waitForURL('**/#/manual/alerts?heading=unusual-metrics');
    await isAtTop('Unusual metrics');
    await page.goBack();
    await heading('The page').waitFor();
    assert.deepEqual([...origins], [new URL(fleetAddress()).origin]);
  });

  it('fits a phone, and names a page that it lacks', async () => {
    const page = await stage.useNewPage({ width: 390 });
    await page.goto(`${fleetAddress()}#/manual/reference/metrics`);
    await page.getByRole('table').first().waitFor();
    assert.ok((await overflow(page)) <= 0);
    await page.goto(`${fleetAddress()}#/manual/nothing`);
    await page.getByText('The manual has no page “nothing”.').waitFor();
    assert.ok((await overflow(page)) <= 0);
  });
});
