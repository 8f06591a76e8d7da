/**
 * These functions open the dialogs that act on a job. The dialogs are mounted apart from the button
 * that opens them, because that button can disappear: the "Add job" button of an empty list is
 * removed when the first job is added.
 */

import type { HubCheck } from '../../lib/checks/saving';
import type { NewUrl } from '../../lib/jobs/saving';
import { openDialog } from '../../lib/open-dialog';
import JobDialog from './JobDialog.svelte';
import PingUrlDialog from './PingUrlDialog.svelte';
import ReplaceUrlDialog from './ReplaceUrlDialog.svelte';

/**
 * Runs `open`, and shows the new ping URL if that dialog saved one. Resolves with the name of the
 * job's check.
 */
async function withNewUrl(open: (stored: (url: NewUrl) => void) => Promise<boolean>) {
  const urls: NewUrl[] = [];
  await open((url) => urls.push(url));
  const [url] = urls;
  if (url) await openDialog(PingUrlDialog, url);
  return url?.name;
}

export const openNewJob = (original?: HubCheck) =>
  withNewUrl((stored) => openDialog(JobDialog, { original, stored }));

export const openJob = (job: HubCheck) => openDialog(JobDialog, { job });

export const openReplaceUrl = (job: HubCheck) =>
  withNewUrl((stored) => openDialog(ReplaceUrlDialog, { job, stored }));
