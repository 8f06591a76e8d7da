/** Tests the manual that the dashboard serves: its search, its links and its layout. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { fleetAddress, it, journey, overflow, until, useStage } from './harness.mjs';
import { WAYS } from './menu.mjs';

describe('the manual', () => {
  const stage = useStage();

  const heading = (name) => stage.page.getByRole('heading', { name, exact: true });
  const contents = () => stage.page.getByRole('navigation', { name: 'Contents' });
  const hasFocus = (name) =>
    until(() =>
      heading(name).evaluate((one) => {
        const { top } = one.getBoundingClientRect();
        return one === document.activeElement && top >= 0 && top < innerHeight;
      }),
    );

  journey('opens from the menu, answers a question, and follows links to headings', async () => {
    const { page } = stage;
    const requests = [];
    page.on('request', (request) => requests.push(new URL(request.url())));
    const hasLoadedSearch = () => requests.some(({ pathname }) => /sections|search/.test(pathname));
    await page.goto(fleetAddress());
    await WAYS.mouse(page, 'Manual');
    await heading('Manual').waitFor();
    assert.ok(!hasLoadedSearch());

    await page.getByRole('searchbox', { name: 'Search the manual' }).fill('graph of last week');
    const result = page.getByRole('listitem').filter({ hasText: "Read a host's charts" });
    await result.locator('mark').first().waitFor();
    assert.ok(hasLoadedSearch());
    await stage.isAccessible('manual-results');
    await result.getByRole('link').click();
    await hasFocus("Read a host's charts");
    const image = page.getByRole('img', { name: /gauges and charts/ });
    await until(() => image.evaluate((one) => one.naturalWidth > 0));
    assert.ok(
      await image.evaluate((one) => one.naturalWidth === Number(one.getAttribute('width'))),
    );
    await stage.isAccessible('manual-page', { inBothThemes: true });

    await page.getByRole('link', { name: 'usual range' }).click();
    await page.waitForURL('**/#/manual/alerts?heading=unusual-metrics');
    await hasFocus('Unusual metrics');
    await page.goBack();
    await heading('Use the dashboard').waitFor();
    await page.goBack();
    await result.waitFor();
    assert.deepEqual(
      [...new Set(requests.map(({ origin }) => origin))],
      [new URL(page.url()).origin],
    );
  });

  it('leads to the headings of the open page, and to the next and previous page', async () => {
    const { page } = stage;
    await page.goto(`${fleetAddress()}#/manual/concepts`);
    await contents().getByRole('link', { name: 'Glossary' }).click();
    await hasFocus('Glossary');
    await page.getByRole('link', { name: 'Next Install the package' }).click();
    await hasFocus('Install the package');
    await page.getByRole('link', { name: 'Previous Concepts' }).click();
    await hasFocus('Concepts');
  });

  it('fits a phone, folds its contents there, and names a page that it lacks', async () => {
    const page = await stage.useNewPage({ width: 390 });
    await page.goto(`${fleetAddress()}#/manual/reference/metrics`);
    await page.getByRole('table').first().waitFor();
    assert.ok((await overflow(page)) <= 0);
    await page.getByRole('button', { name: 'Contents' }).click();
    await contents().getByRole('link', { name: 'Collectors', exact: true }).click();
    await hasFocus('Collectors');
    await contents().waitFor({ state: 'hidden' });
    await page.goto(`${fleetAddress()}#/manual/nothing`);
    await page.getByText('The manual has no page “nothing”.').waitFor();
    assert.ok((await overflow(page)) <= 0);
  });
});
