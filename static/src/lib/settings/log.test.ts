import { describe, expect, it } from 'vitest';
import { differences } from './log';

describe('the differences of a change', () => {
  it('name only the keys that changed', () => {
    expect(
      differences('cpu', { raise: 90, clear: 80 }, { raise: 95, clear: 80, hold: '1m' }),
    ).toEqual(['cpu › raise: 90 → 95', 'cpu › hold: added "1m"']);
  });

  it('name only the items of a list that came or went', () => {
    expect(differences('note', [{ text: 'a' }, { text: 'b' }], [{ text: 'b' }])).toEqual([
      'note: removed { text = "a" }',
    ]);
  });

  it('show the hint of a secret', () => {
    const hook = { url: { hidden: true, hint: 'https://ntfy.sh' }, token: { hidden: true } };
    expect(differences('phone', null, hook)).toEqual([
      'phone: added { url = https://ntfy.sh, token = (secret) }',
    ]);
  });
});
