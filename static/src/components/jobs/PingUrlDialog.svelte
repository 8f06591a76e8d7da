<!--
  This dialog shows a job's new ping URL, which cannot be shown again later. It also reports when
  the first ping arrives.
-->
<script lang="ts">
  import { isLoopback } from '../../lib/address';
  import { checksVersion, LiveLoader } from '../../lib/checks/live-loader.svelte';
  import type { Checks } from '../../lib/generated';
  import { cronSuffix, pingUrl } from '../../lib/jobs/draft';
  import { hubJobs, type NewUrl } from '../../lib/jobs/saving';
  import { PING_URL as MESSAGES } from '../../lib/messages/jobs';
  import Badge from '../../ui/Badge.svelte';
  import Command from '../../ui/Command.svelte';
  import Dialog from '../../ui/Dialog.svelte';

  const { name, token, sinceMs, closed }: NewUrl & { closed: () => void } = $props();

  const url = $derived(pingUrl(token, document.baseURI));
  const job = $derived(hubJobs().find((one) => one.name === name));
  const listed = new LiveLoader<Checks>(() => `checks?only=${name}`, checksVersion);
  const hasPing = $derived((listed.response?.checks[0]?.job?.pinged_ms ?? 0) >= sinceMs);
</script>

<Dialog heading={MESSAGES.heading(job?.title ?? name)} closeLabel={MESSAGES.done} {closed}>
  <p><b>{MESSAGES.once}</b></p>
  <p>{MESSAGES.cron}</p>
  <Command command={cronSuffix(url, job?.table.post_only === true)} />
  <p>{MESSAGES.url}</p>
  <Command command={url.href} />
  {#if isLoopback(url.hostname)}<p class="callout">{MESSAGES.loopback(url.hostname)}</p>{/if}
  {#if url.protocol === 'https:'}<p class="soft">{MESSAGES.ownCertificate}</p>{/if}
  <p role="status">
    <Badge tone={hasPing ? 'good' : 'unknown'}>
      {hasPing ? MESSAGES.arrived : MESSAGES.waiting}
    </Badge>
  </p>
</Dialog>
