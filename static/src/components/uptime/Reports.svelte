<!--
  These menu entries download uptime and outage reports as CSV, either for `subject` or for all
  checks and hosts.
-->
<script lang="ts">
  import { csvPath, type UptimeSubject } from '../../lib/checks/uptime';
  import type { Period } from '../../lib/generated';
  import { CSV } from '../../lib/messages/uptime';
  import { apiUrl } from '../../lib/request';
  import Icon from '../../ui/Icon.svelte';

  const { period, subject }: { period: Period; subject?: UptimeSubject } = $props();
</script>

{#each ['uptime', 'outages'] as const as report (report)}
  <a href={apiUrl(csvPath(report, { period }, subject))} download="{report}-{period}.csv">
    <Icon name="download" />{CSV[report](period)}
  </a>
{/each}
<a href={apiUrl(csvPath('uptime', { month: 'last' }, subject))} download
  ><Icon name="download" />{CSV.lastMonth}</a
>
