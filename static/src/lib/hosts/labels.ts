/**
 * Converts between a host's labels and the text of their form field, which has one per line. A tag
 * is a label without a value.
 */

import { labelText, readLabel } from '../fleet/label';
import { EDIT } from '../messages/hosts';
import { validationError } from '../settings/form.svelte';
import type { Path, SettingsTable } from '../settings/values';

export const labelLines = (labels: SettingsTable): string[] =>
  Object.entries(labels).map(([name, value]) => labelText(name, String(value)));

/**
 * Parses the text field, and throws a validation error for `path`. The hub checks names and values.
 */
export function readLabels(text: string, path: Path): Record<string, string> {
  const labels = new Map<string, string>();
  for (const line of text.split('\n').filter((line) => line.trim() !== '')) {
    const [, name, value = ''] = /^([^=]+)=?(.*)$/.exec(readLabel(line)) ?? [];
    if (name === undefined) throw validationError(path, EDIT.noName(line.trim()));
    if (labels.has(name)) throw validationError(path, EDIT.twice(name));
    labels.set(name, value);
  }
  return Object.fromEntries(labels);
}
