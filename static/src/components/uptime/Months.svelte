<!-- This table shows the uptime of a check or host in each calendar month, newest first. -->
<script lang="ts">
  import { csvPath, timeIn, type BarPart, type UptimeSubject } from '../../lib/checks/uptime';
  import { length } from '../../lib/format';
  import type { MonthUptime, Uptime } from '../../lib/generated';
  import { HEADING, MONTHS, OUTAGES, PART_NAMES, percent } from '../../lib/messages/uptime';
  import { apiUrl } from '../../lib/request';
  import Icon from '../../ui/Icon.svelte';
  import Table, { type Column } from '../../ui/Table.svelte';

  const { uptime, subject }: { uptime: Uptime; subject: UptimeSubject } = $props();

  const time = (id: BarPart): Column<MonthUptime> => ({
    id,
    heading: PART_NAMES[id],
    kind: 'number',
    text: ({ total }) => (timeIn(total, id) > 0 ? length(timeIn(total, id)) : '0'),
  });
  const COLUMNS: Column<MonthUptime>[] = [
    { id: 'month', heading: MONTHS.month, kind: 'name' },
    { id: 'uptime', heading: HEADING, kind: 'number', text: ({ total }) => percent(total) },
    time('down'),
    { id: 'outages', heading: OUTAGES.heading, kind: 'number' },
    time('maintenance'),
    time('unknown'),
  ];
</script>

<details>
  <summary>{MONTHS.heading}</summary>
  <Table caption={MONTHS.heading} columns={COLUMNS} rows={uptime.months} hasCards>
    {#snippet cell({ month, outages, is_running, is_incomplete }: MonthUptime, column: string)}
      {#if column === 'month'}
        {MONTHS.name(month)}
        <small>
          {[is_running && MONTHS.running, is_incomplete && MONTHS.incomplete]
            .filter(Boolean)
            .join(', ')}
        </small>
      {:else}
        {outages}
        {#if outages > 0}<a
            href={apiUrl(csvPath('outages', { month }, subject))}
            download
            aria-label={MONTHS.downloadOf(MONTHS.name(month))}
          >
            <Icon name="download" />
          </a>{/if}
      {/if}
    {/snippet}
  </Table>
  <p class="soft small">{MONTHS.zone(uptime.time_zone)}</p>
</details>
