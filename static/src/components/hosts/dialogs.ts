/**
 * These functions open the dialogs that act on a host, and load each dialog's code on demand. Each
 * function resolves when its dialog is closed.
 */

import type { Subject } from '../../lib/alerts/subjects';
import { openDialog } from '../../lib/open-dialog';
import { PARTS } from '../../lib/settings/part.svelte';

/** Opens the dialog that adds a host, or that renames the host called `former`. */
export async function openInstallDialog(former?: string): Promise<void> {
  const { default: Dialog } = await import('./InstallDialog.svelte');
  const wantsDisplayName = await openDialog(Dialog, { former });
  if (wantsDisplayName && former !== undefined) await openEdit(former);
}

export const openUpgrade = async () =>
  openDialog((await import('./InstallDialog.svelte')).default, {
    former: undefined,
    isUpgrade: true,
  });

export const openRemoval = async (host: string) =>
  openDialog((await import('./RemoveDialog.svelte')).default, { host });

export async function openEdit(host: string): Promise<void> {
  await Promise.all([PARTS.rules.load(), PARTS.hosts.load()]);
  const wanted = { rename: false };
  const rename = () => (wanted.rename = true);
  await openDialog((await import('./EditDialog.svelte')).default, { host, rename });
  if (wanted.rename) await openInstallDialog(host);
}

/** Opens the dialog that silences `subjects`, to which the user can add others. */
export const openSilence = async (subjects: readonly Subject[], isMaintenance = false) =>
  openDialog((await import('../alerts/ActionDialog.svelte')).default, {
    action: { kind: 'silence' as const, alerts: [], subjects, isMaintenance },
  });

export const openEndSilence = async (subject: { host: string; resource?: string }) =>
  openDialog((await import('../alerts/EndSilenceDialog.svelte')).default, subject);
