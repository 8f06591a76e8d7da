/** Builds links into the manual, which the dashboard renders from `docs/`. */

import { formatHash } from '../route';

/**
 * The link to a page in `docs/`, at the heading with this anchor: `manualLink('alerts', 'rules')`.
 */
export function manualLink(page: string, anchor = ''): string {
  return formatHash({ page }, { heading: anchor });
}
