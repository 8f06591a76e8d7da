<!--
  These links download uptime and outage reports as CSV, either for `subject` or for all checks and
  hosts.
-->
<script lang="ts">
  import { csvPath, type UptimeSubject } from '../../lib/checks/uptime';
  import type { Period } from '../../lib/generated';
  import { CSV as DOWNLOAD } from '../../lib/messages/common';
  import { CSV } from '../../lib/messages/uptime';
  import { apiUrl } from '../../lib/request';
  import Icon from '../../ui/Icon.svelte';

  interface Props {
    period: Period;
    subject?: UptimeSubject;
    /** Shows only what each file has, where a heading already says that it is a download. */
    isShort?: boolean;
  }
  const { period, subject, isShort = false }: Props = $props();
</script>

{#snippet report(what: string, path: string, download: string)}
  <a class="button quiet" href={apiUrl(path)} {download} aria-label={DOWNLOAD.label(what)}>
    <Icon name="download" />{isShort ? DOWNLOAD.entry(what) : DOWNLOAD.label(what)}
  </a>
{/snippet}

{#each ['uptime', 'outages'] as const as kind (kind)}
  {@render report(CSV[kind](period), csvPath(kind, { period }, subject), `${kind}-${period}.csv`)}
{/each}
{@render report(CSV.lastMonth, csvPath('uptime', { month: 'last' }, subject), '')}
