/** Converts between a status page's single keys and the texts of their fields. */

import { localZone } from '../alerts/plan';
import { PAGE_TEXTS } from '../messages/status-page';
import { zoneOf } from '../notifications/zone';
import type { Part } from '../settings/part.svelte';
import { isTable, valueAt } from '../settings/values';

export const KEYS = [
  ...Object.keys(PAGE_TEXTS),
  'logo',
  'language',
  'phrases',
  'private',
  'secret',
];

export function textIn(page: unknown, key: string): string {
  const value = valueAt(page, [key]) ?? '';
  if (!isTable(value)) return [value].flat().map(String).join(', ');
  return Object.entries(value)
    .map((pair) => pair.join(' = '))
    .join('\n');
}

/** The value to store; `null` removes the key. */
export function valueOf(key: string, text: string): unknown {
  if (text === '') return null;
  if (key === 'private') return text === 'true';
  if (key === 'domains') return text.match(/[^\s,]+/g);
  if (key !== 'phrases') return text;
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return Object.fromEntries(
    lines.map((line) => {
      const [name = '', ...rest] = line.split('=');
      return [
        name.trim(),
        rest
          .join('=')
          .trim()
          .replace(/^"(.*)"$/, '$1'),
      ];
    }),
  );
}

/** The time zone of a new page. */
export const newZone = ({ state }: Part): string => (state ? zoneOf(state) || localZone() : 'UTC');
