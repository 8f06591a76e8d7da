/** Checks a page for accessibility violations with axe-core. */

import { readFileSync } from 'node:fs';

const source = readFileSync(new URL(import.meta.resolve('axe-core/axe.min.js')), 'utf8');

const GRAVE = ['serious', 'critical'];

const LIGHT = ['light', {}];

/** Both themes have the same elements, so the dark one needs only the rules about colours. */
const DARK = ['dark', { runOnly: ['color-contrast', 'link-in-text-block'] }];

/**
 * Returns the serious and critical findings on `page`, one line each. Leaves the page in the light
 * theme.
 */
export async function graveFindings(page, inBothThemes) {
  // The Content Security Policy forbids injected scripts, but the debugger may run one.
  const session = await page.context().newCDPSession(page);
  const run = async (expression) => {
    const { result, exceptionDetails } = await session.send('Runtime.evaluate', {
      expression,
      awaitPromise: true,
      returnByValue: true,
    });
    if (exceptionDetails) throw new Error(exceptionDetails.exception?.description ?? 'axe failed');
    return result.value;
  };
  const findings = [];
  try {
    if (await run('globalThis.axe === undefined')) await run(`${source}; undefined`);
    for (const [theme, options] of inBothThemes ? [DARK, LIGHT] : [LIGHT]) {
      await page.emulateMedia({ colorScheme: theme });
      // An element that fades in has its full contrast only when its animation ends. Skip invisible
      // elements, as an animation in a closed `details` never ends.
      await run(`Promise.allSettled(
        document.getAnimations().filter((it) => it.effect.target.checkVisibility()).map((it) => it.finished),
      )`);
      const all = JSON.stringify({ resultTypes: ['violations'], ...options });
      const violations = await run(`axe.run(${all}).then((results) => results.violations)`);
      for (const { id, help, impact, nodes } of violations) {
        if (!GRAVE.includes(impact)) continue;
        for (const { target, failureSummary } of nodes) {
          findings.push(`${theme}: ${id}: ${help}: ${target} ${failureSummary ?? ''}`);
        }
      }
    }
  } finally {
    await session.detach();
  }
  return findings;
}
