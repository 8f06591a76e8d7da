/** Parses and suggests the hosts and labels to compare. The functions have no side effects. */

import { readLabel } from '../fleet/label';
import type { Store } from '../fleet/store';
import { labelTexts } from '../table/cells';

const MAX_SUGGESTIONS = 20;

/** Splits a text at commas and spaces, and removes duplicates. */
export function listed(text: string): string[] {
  return [...new Set(text.split(/[\s,]+/))].filter(Boolean);
}

/**
 * Parses the input as a label, a tag, or a list of hosts. Display names need commas between them.
 */
export function readHosts(typed: string, store: Store): { label?: string; names: string[] } {
  const infos = Array.from(store.all(), (index) => store.info(index));
  const named = (text: string) =>
    infos.find((info) => info?.host === text) ??
    infos.find((info) => info?.display_name?.toLowerCase() === text.toLowerCase());
  const names = typed.split(',').flatMap((part) => named(part.trim())?.host ?? listed(part));
  if (names.every(named)) return { names };
  const label = readLabel(typed);
  return label.includes('=') || labelled(label, store).length > 0
    ? { label, names: [] }
    : { names };
}

/** The hosts with a label such as `role=db`; with `role` alone, those that have any role. */
export function labelled(label: string, store: Store): string[] {
  const [name = '', value] = label.split(/=(.*)/);
  const hosts: string[] = [];
  for (const index of store.all()) {
    const { host = '', labels = {} } = store.info(index) ?? {};
    if (Object.hasOwn(labels, name) && (value ?? labels[name]) === labels[name]) hosts.push(host);
  }
  return hosts;
}

/** The labels and hosts that contain `typed`, except those already `chosen`. */
export function suggestions(typed: string, chosen: readonly string[], store: Store): string[] {
  const part = typed.trim().toLowerCase();
  const found = new Set<string>();
  for (const index of store.all()) {
    const info = store.info(index);
    for (const text of [info?.host ?? '', ...labelTexts(info)]) {
      const searched = text === info?.host ? `${text} ${info.display_name ?? ''}` : text;
      if (searched.toLowerCase().includes(part) && !chosen.includes(text)) found.add(text);
      if (found.size === MAX_SUGGESTIONS) return [...found];
    }
  }
  return [...found];
}
