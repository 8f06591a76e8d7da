/** Links into the manual, which the page serves from `docs/`. */

import { formatHash } from '../route';

/** The address of a page in `docs/`, at the heading with this anchor: `manualLink('alerts', 'rules')`. */
export function manualLink(page: string, anchor = ''): string {
  return formatHash({ page }, { heading: anchor });
}
