// Generated from the code by `make reference`; do not edit.
/**
 * Where a status page is served.
 */
export type PageAddress = { 
/**
 * Whether only people with its secret link can open the page.
 */
is_private: boolean, 
/**
 * Its path below the dashboard; `null` if it has no entry, or the caller does not know its link.
 */
path: string | null, 
/**
 * Its path on its own domains.
 */
domain_path: string, 
/**
 * Whether the status port shows the page for a domain that no page has.
 */
is_fallback: boolean, 
/**
 * The path of each entry's badge below the page, by the entry's name.
 */
badges: { [key in string]: string }, };
