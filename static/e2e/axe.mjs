/** Looks for barriers to people with disabilities, with axe-core. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const source = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

const GRAVE = ['serious', 'critical'];

const LIGHT = ['light', {}];

/** Both themes have the same elements, so in the second one only colours can be wrong. */
const DARK = ['dark', { runOnly: ['color-contrast', 'link-in-text-block'] }];

/** Serious and critical findings on `page`, one line each. It is left light. */
export async function graveFindings(page, inBothThemes) {
  // The page's policy allows no script of ours in its document; the debugger may run one.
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
      // What fades in has its full contrast only at the end. In a closed `details` that never comes.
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
