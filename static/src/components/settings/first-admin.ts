/** Asks for the first admin in a dialog, when an action needs one on a hub without users. */

import { openDialogOnTop } from '../../lib/open-dialog';
import { PARTS } from '../../lib/settings/part.svelte';
import { visitor } from '../../lib/visitor.svelte';
import FirstAdmin from './FirstAdmin.svelte';

/** The open dialog. The requests of a bulk action share it. */
let asking: Promise<boolean> | undefined;

/** Resolves to whether the visitor has created the first admin. */
export function askForFirstAdmin(): Promise<boolean> {
  return (asking ??= openDialogOnTop(FirstAdmin, {}).finally(() => (asking = undefined)));
}

/**
 * Call this before opening a form for checks or jobs. Those forms need the settings that only an
 * admin sees, so they cannot wait until they are saved. Resolves to whether the form may open.
 */
export async function ensureAdmin(): Promise<boolean> {
  if (!visitor.lacksAdmin) return true;
  if (!(await askForFirstAdmin())) return false;
  await Promise.all([PARTS.checks.load(), PARTS.rules.load()]);
  return true;
}
