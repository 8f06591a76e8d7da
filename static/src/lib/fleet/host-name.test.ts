import { expect, it } from 'vitest';
import { readHostName } from './host-name';

it.each(['a', 'web-1', 'web-1.eu.example.com', 'DB_2'])('%j is the name of a host', (name) => {
  expect(readHostName(name)).toBe(name);
});

it.each(['', '.', '.a', 'a..b', 'a b', 'ä', 'a/b', 'a;b', 'a\nb'])('%j is none', (name) => {
  expect(readHostName(name)).toBeUndefined();
});

it('spaces around a name and a dot at its end do not count', () => {
  expect(readHostName(' web-1.example.com. ')).toBe('web-1.example.com');
});
