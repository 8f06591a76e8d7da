<!--
  This is the printed version of the host table. The table on screen cannot be printed, because it
  renders only the visible rows.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { titleOf } from '../../lib/fleet/names';
  import { alerts as alertCount, silenceMark } from '../../lib/messages/alerts';
  import { STATUS_NAMES } from '../../lib/messages/common';
  import * as messages from '../../lib/messages/table';
  import { printing } from '../../lib/printing.svelte';
  import { route } from '../../lib/route.svelte';
  import { cellText } from '../../lib/table/cells';
  import type { HostColumn } from '../../lib/table/columns';
  import Table from '../../ui/Table.svelte';

  const { hosts, columns }: { hosts: Uint32Array; columns: readonly HostColumn[] } = $props();

  /** This fills about fifty pages. Browsers take too long to lay out many more. */
  const MAX_ROWS = 2_000;

  const paper = $derived(printing.isActive ? untrack(captionAndRows) : undefined);

  const printed = $derived(
    columns
      .filter((id) => id !== 'chart')
      .map((id) => ({
        id,
        heading: messages.heading(id),
        text: (index: number) => text(index, id),
      })),
  );

  function text(index: number, column: Exclude<HostColumn, 'chart'>): string {
    const { store } = fleet;
    const { serverNowMs } = clock;
    const info = store.info(index) ?? { host: '' };
    if (column === 'name') return titleOf(info);
    if (column !== 'level') return cellText(store, index, column, serverNowMs) || '–';
    const [raised, count] = [alerts.of(info.host), alerts.countOf(info.host)];
    const status = STATUS_NAMES[store.status(index, serverNowMs)];
    const [problem] = messages.hostProblems(store, index, raised, serverNowMs);
    const silence = silenceMark(alerts.silencesOf(info.host));
    return [status, problem, count > 0 && alertCount(count), silence].filter(Boolean).join(', ');
  }

  function captionAndRows() {
    const listed = hosts.filter((index) => fleet.store.has(index));
    const rows = [...listed.subarray(0, MAX_ROWS)];
    const caption = messages.printedCaption(
      rows.length,
      listed.length,
      route.query.q,
      clock.serverNowMs,
    );
    return { caption, rows };
  }
</script>

{#if paper}
  <div>
    <p>{paper.caption}</p>
    <Table caption={messages.TABLE_LABEL} columns={printed} rows={paper.rows} isCompact />
  </div>
{/if}

<style>
  div {
    --text-small: 7.5pt;
    --gap-small: 3pt;

    @media screen {
      display: none;
    }
  }

  div :global(:is([data-column='name'], [data-column='level'], [data-column='labels'])) {
    min-width: 7em;
    white-space: normal;
    overflow-wrap: anywhere;
  }
</style>
