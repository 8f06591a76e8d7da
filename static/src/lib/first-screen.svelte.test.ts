import { expect, it } from 'vitest';
import { nextScreen, type ScreenFacts } from './first-screen.svelte';

const ONE: ScreenFacts = { total: 1, first: 'nas', isSettled: true, isInUse: false };
const TWO: ScreenFacts = { ...ONE, total: 2 };
const NAS = { host: 'nas' };

it('the only host is shown once no other can be about to arrive', () => {
  expect(nextScreen('waiting', { ...ONE, isSettled: false })).toBe('waiting');
  expect(nextScreen('waiting', ONE)).toEqual(NAS);
  expect(nextScreen('waiting', { ...TWO, isSettled: false })).toBe('table');
});

it('a second host switches to the table only on an unattended screen', () => {
  expect(nextScreen(NAS, TWO)).toBe('table');
  expect(nextScreen(NAS, { ...TWO, isInUse: true })).toBe(NAS);
});

it('a table stays when the fleet shrinks to one host', () => {
  expect(nextScreen('table', ONE)).toBe('table');
});

it('a host that is removed or renamed does not stay', () => {
  expect(nextScreen(NAS, { ...ONE, total: 0, first: undefined })).toBe('waiting');
  expect(nextScreen(NAS, { ...ONE, first: 'pi', isInUse: true })).toEqual({ host: 'pi' });
});
