/** Redirects the manual's former links, using the table in `docs/moved.json`. */

import { manualLink } from './link';

/** The new link for a page and heading; `undefined` if they have not moved. */
export function movedLink(
  moved: Readonly<Record<string, string>>,
  page: string,
  heading = '',
): string | undefined {
  const key = [`${page}#${heading}`, page].find((one) => Object.hasOwn(moved, one));
  if (key === undefined) return undefined;
  const [newPage = '', newHeading] = moved[key]?.split('#') ?? [];
  // A page that was only renamed keeps its headings.
  return manualLink(newPage, newHeading ?? (key === page ? heading : ''));
}
