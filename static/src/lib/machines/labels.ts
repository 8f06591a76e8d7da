/** The labels of a machine as the text of a field, one in each line. */

import { readLabel } from '../label';
import { refusal } from '../settings/form.svelte';
import type { Path, Table } from '../settings/values';
import { LABELS } from '../words/machines';

export const labelLines = (labels: Table): string[] =>
  Object.entries(labels).map(([name, value]) => `${name}=${String(value)}`);

/** Throws the refusal for the field at `path`. The hub checks names and values. */
export function readLabels(text: string, path: Path): Record<string, string> {
  const labels = new Map<string, string>();
  for (const line of text.split('\n').filter((line) => line.trim() !== '')) {
    const [, name, value] = /^([^=]+)=(.+)$/.exec(readLabel(line)) ?? [];
    if (name === undefined || value === undefined) throw refusal(path, LABELS.noValue(line.trim()));
    if (labels.has(name)) throw refusal(path, LABELS.twice(name));
    labels.set(name, value);
  }
  return Object.fromEntries(labels);
}
