/** Opens the dialogs of a job. They outlive their button, which an empty list loses with its first job. */

import type { HubCheck } from '../../lib/checks/saving';
import type { NewUrl } from '../../lib/jobs/saving';
import { openDialog } from '../../lib/open-dialog';
import JobDialog from './JobDialog.svelte';
import PingUrlDialog from './PingUrlDialog.svelte';
import ReplaceUrlDialog from './ReplaceUrlDialog.svelte';

/** Shows the URL that the dialog of `open` has stored. Resolves with the name of the job's check. */
async function withNewUrl(open: (stored: (url: NewUrl) => void) => Promise<boolean>) {
  const urls: NewUrl[] = [];
  await open((url) => urls.push(url));
  const [url] = urls;
  if (url) await openDialog(PingUrlDialog, url);
  return url?.name;
}

export const openNewJob = () => withNewUrl((stored) => openDialog(JobDialog, { stored }));

export const openJob = (job: HubCheck) => openDialog(JobDialog, { job });

export const openReplaceUrl = (job: HubCheck) =>
  withNewUrl((stored) => openDialog(ReplaceUrlDialog, { job, stored }));
