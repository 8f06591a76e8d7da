<!-- This dialog asks for confirmation before it replaces a job's ping URL. -->
<script lang="ts">
  import type { HubCheck } from '../../lib/checks/saving';
  import { replaceUrl, type NewUrl } from '../../lib/jobs/saving';
  import { REPLACE_URL as MESSAGES } from '../../lib/messages/jobs';
  import Dialog from '../../ui/Dialog.svelte';

  interface Props {
    job: HubCheck;
    stored: (url: NewUrl) => void;
    closed: () => void;
  }
  const { job, stored, closed }: Props = $props();

  async function submit() {
    stored(await replaceUrl(job.name));
  }
</script>

<Dialog heading={MESSAGES.heading(job.title)} submitLabel={MESSAGES.submit} {submit} {closed}>
  <p>{MESSAGES.text}</p>
</Dialog>
