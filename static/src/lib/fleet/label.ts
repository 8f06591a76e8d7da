/** Parses and formats a single label or tag of a host. */

/**
 * Normalises a typed label to `role=db`, or a tag to `prod`. It also accepts the filter's spellings
 * `role:db` and `label:prod`.
 */
export function readLabel(typed: string): string {
  return typed
    .trim()
    .replace(/^label:/, '')
    .replace(/\s*[:=]\s*/, '=')
    .replace(/^([^=]*)=$/, '$1');
}

/** Formats a label as `role=db`. A tag has no value, and is shown as its bare name. */
export const labelText = (name: string, value: string): string =>
  value === '' ? name : `${name}=${value}`;
