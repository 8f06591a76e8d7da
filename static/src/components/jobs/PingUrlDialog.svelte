<!-- Shows a new ping URL, which is never shown again, and then the arrival of its first ping. -->
<script lang="ts">
  import { isLoopback } from '../../lib/address';
  import { checksVersion, Followed } from '../../lib/checks/followed.svelte';
  import type { Checks } from '../../lib/generated';
  import { cronSuffix, pingUrl } from '../../lib/jobs/draft';
  import { hubJobs, type NewUrl } from '../../lib/jobs/saving';
  import { PING_URL as WORDS } from '../../lib/words/jobs';
  import Badge from '../../ui/Badge.svelte';
  import Command from '../../ui/Command.svelte';
  import Dialog from '../../ui/Dialog.svelte';

  const { name, token, sinceMs, closed }: NewUrl & { closed: () => void } = $props();

  const url = $derived(pingUrl(token, document.baseURI));
  const job = $derived(hubJobs().find((one) => one.name === name));
  const listed = new Followed<Checks>(() => `checks?only=${name}`, checksVersion);
  const hasPing = $derived((listed.response?.checks[0]?.job?.pinged_ms ?? 0) >= sinceMs);
</script>

<Dialog heading={WORDS.heading(job?.title ?? name)} closeLabel={WORDS.done} {closed}>
  <p><b>{WORDS.once}</b></p>
  <p>{WORDS.cron}</p>
  <Command command={cronSuffix(url, job?.table.post_only === true)} />
  <p>{WORDS.url}</p>
  <Command command={url.href} />
  {#if isLoopback(url.hostname)}<p class="callout">{WORDS.loopback(url.hostname)}</p>{/if}
  {#if url.protocol === 'https:'}<p class="soft">{WORDS.ownCertificate}</p>{/if}
  <p role="status">
    <Badge tone={hasPing ? 'good' : 'unknown'}>{hasPing ? WORDS.arrived : WORDS.waiting}</Badge>
  </p>
</Dialog>
