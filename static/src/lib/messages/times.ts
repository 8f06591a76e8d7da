/** Defines the texts of the fields in which users type a time. */

const EXAMPLES = {
  last: 'Type 03:00, yesterday 14:00, 10 minutes ago or 2026-11-20 03:00.',
  next: 'Type 22:00, tomorrow 03:00, in 2 hours or 2026-11-20 03:00.',
} as const;

export function unreadableTime(text: string, which: 'last' | 'next' = 'last'): string {
  return text.trim() === '' ? EXAMPLES[which] : `“${text}” is not a time. ${EXAMPLES[which]}`;
}

export const PLACEHOLDERS = { last: 'e.g. 2h ago', next: 'e.g. tomorrow 03:00' } as const;

export const pickInCalendar = (field: string) => `Calendar for ${field}`;
