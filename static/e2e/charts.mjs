/** Operates charts, and reads their pixels and the times of their points. */

export const rangeButton = (page) => page.getByRole('button', { name: /^Time range/ });

/** Chooses a preset such as `1 h`. */
export async function chooseRange(page, name) {
  await rangeButton(page).click();
  await page
    .getByRole('group', { name: 'Quick ranges' })
    .getByRole('button', { name, exact: true })
    .click();
}

/** The button of the menu of `chart`, which is a locator. */
export const chartMenu = (chart) => chart.getByRole('button', { name: /^Options for/ });

/** Waits until the menu of `chart` has a text, such as that of a threshold. */
export async function menuHas(chart, text) {
  await chartMenu(chart).click();
  await chart.locator(':popover-open').getByText(text).waitFor();
  await chartMenu(chart).press('Escape');
}

/** Waits until a chart has loaded its history. */
export const hasHistory = (page, id) => page.locator(`[data-chart="${id}"][data-step]`).waitFor();

/** Counts the pixels of a chart's first line at each of `instantsMs`. A gap has none. */
export async function pixelsAt(page, id, instantsMs) {
  const columns = instantsMs.map((instantMs) => ({ instantMs }));
  const strengths = await strengthsIn(page, id, '--line-1', columns);
  return strengths.map((column) => column.filter((strength) => strength > 0.5).length);
}

/**
 * Returns how strongly a chart of percentages shows the colour `token` at each of `points`, from 0
 * to 1. A point is `{ instantMs, percentage }`. In place of `instantMs` it may have `share`, a
 * fraction of the chart's width from the left.
 */
export async function strengthsAt(page, id, token, points) {
  const strengths = await strengthsIn(page, id, token, points);
  return strengths.map((around) => Math.max(...around));
}

/**
 * Returns the strengths of the pixels around each point. For a point without a percentage, these
 * are the pixels of its whole column.
 */
async function strengthsIn(page, id, token, points) {
  // Charts are drawn one after the other, so this one may not exist yet.
  await page.locator(`[data-chart="${id}"] .u-over`).waitFor({ state: 'attached' });
  return page.evaluate(
    ([id, token, points]) => {
      const plot = document.querySelector(`[data-chart="${id}"] [data-plot]`);
      const canvas = plot.querySelector('canvas');
      const area = plot.querySelector('.u-over').getBoundingClientRect();
      const whole = canvas.getBoundingClientRect();
      const scale = canvas.width / whole.width;
      const [fromMs, toMs] = ['aria-valuemin', 'aria-valuemax'].map((name) =>
        Number(plot.getAttribute(name)),
      );
      const axisTop = Number(plot.querySelector('[data-top]').dataset.top);
      const colour = colourOf(token);
      // Chromium warns about a canvas that is read often, so read a copy.
      const context = readable(canvas.width, canvas.height);
      context.drawImage(canvas, 0, 0);
      return points.map(({ instantMs, percentage, share }) => {
        const across = share ?? (instantMs - fromMs) / (toMs - fromMs);
        const x = Math.round((area.left - whole.left + across * area.width) * scale);
        const top = (area.top - whole.top) * scale;
        const height = Math.round(area.height * scale);
        const y = Math.round(top + (1 - percentage / axisTop) * height);
        // Read three pixels across, to cover the width of a line's stroke.
        const [from, rows] = percentage === undefined ? [Math.round(top), height] : [y - 1, 3];
        const { data } = context.getImageData(x - 1, from, 3, rows);
        return Array.from({ length: data.length / 4 }, (_, i) => {
          const [red, green, blue, strength] = data.subarray(i * 4, i * 4 + 4);
          const isNear = [red, green, blue].every(
            (part, channel) => Math.abs(part - colour[channel]) < 60,
          );
          return isNear ? strength / 255 : 0;
        });
      });

      function readable(width, height) {
        const options = { willReadFrequently: true };
        return new OffscreenCanvas(width, height).getContext('2d', options);
      }

      /** Red, green and blue of a colour of the style sheet, in the theme that is shown. */
      function colourOf(token) {
        const probe = document.createElement('span');
        probe.style.color = `var(${token})`;
        plot.append(probe);
        const { color } = getComputedStyle(probe);
        probe.remove();
        const dot = readable(1, 1);
        dot.fillStyle = color;
        dot.fillRect(0, 0, 1, 1);
        return [...dot.getImageData(0, 0, 1, 1).data].slice(0, 3);
      }
    },
    [id, token, points],
  );
}

/** The share of a chart's left half that has the colour `token` at the height `percentage`. */
export async function shareOfLine(page, id, token, percentage) {
  const points = Array.from({ length: 50 }, (_, i) => ({ share: (i + 0.5) / 100, percentage }));
  const strengths = await strengthsAt(page, id, token, points);
  return strengths.filter((strength) => strength > 0.5).length / points.length;
}

/** Returns the times of a chart's newest `count` points, the newest first. */
export async function newestInstants(page, id, count) {
  const plot = page.locator(`[data-chart="${id}"] [data-plot]`);
  await plot.focus();
  await plot.press('End');
  const instants = [];
  for (let i = 0; i < count; i += 1) {
    instants.push(Number(await plot.getAttribute('aria-valuenow')));
    await plot.press('ArrowLeft');
  }
  return instants;
}
