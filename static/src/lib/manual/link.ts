/** Links into the manual, which the page serves from `docs/`. */

/** The address of `docs/PAGE.md`, at the heading with this anchor: `manualLink('alerts', 'rules')`. */
export function manualLink(page: string, anchor?: string): string {
  return `#/manual/${page}${anchor === undefined ? '' : `?heading=${anchor}`}`;
}
