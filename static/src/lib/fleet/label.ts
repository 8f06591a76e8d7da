/** A typed label as `role=db` or the tag `prod`, also from the search's spellings: `role:db`, `label:prod`. */
export function readLabel(typed: string): string {
  return typed
    .trim()
    .replace(/^label:/, '')
    .replace(/\s*[:=]\s*/, '=')
    .replace(/^([^=]*)=$/, '$1');
}

/** `role=db`; a tag has no value, and is shown as its bare name. */
export const labelText = (name: string, value: string): string =>
  value === '' ? name : `${name}=${value}`;
