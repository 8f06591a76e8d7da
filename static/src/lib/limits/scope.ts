/** The hosts that a threshold is for. Pure. */

import type { Scope } from '../generated';

export type { Scope };

export const ALL: Scope = { kind: 'all' };

export const labelScope = (name: string, value: string): Scope => ({
  kind: 'group',
  hosts: [],
  labels: { [name]: value },
});

/** Reads `web-1`, `role=web, zone=eu`, `web-*`, or nothing for all hosts. */
export function readScope(typed: string): Scope {
  const text = typed.trim();
  if (text.includes('=')) {
    const labels = text.split(/[,;\s]+(?=[\w./-]+\s*=)/).map((label) => {
      const [name = '', value = ''] = label.split(/\s*=\s*(.*)/s);
      return [name, value] as const;
    });
    return { kind: 'group', hosts: [], labels: Object.fromEntries(labels) };
  }
  if (isPattern(text)) return { kind: 'group', hosts: [text], labels: {} };
  return text === '' ? ALL : { kind: 'host', host: text };
}

export const isPattern = (text: string): boolean => /[*?[{]/.test(text);
