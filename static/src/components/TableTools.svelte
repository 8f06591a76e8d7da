<!-- The controls of the table, beside the filter. -->
<script lang="ts">
  import { isMetricColumn, metricOf } from '../lib/columns';
  import type { CsvFile } from '../lib/csv';
  import { fleet } from '../lib/fleet.svelte';
  import { table } from '../lib/table.svelte';
  import { CSV } from '../lib/words/common';
  import ColumnMenu from './ColumnMenu.svelte';
  import CsvButton from './CsvButton.svelte';
  import OrderNote from './OrderNote.svelte';
  import SortControls from './SortControls.svelte';

  function file(): CsvFile {
    const metric = table.columns.filter(isMetricColumn).map(metricOf);
    const rows = Array.from(table.listed?.() ?? [], (index) => fleet.store.info(index)?.host ?? '');
    return { name: 'hosts', requests: [['hosts', { metric }]], rows };
  }
</script>

<div>
  <OrderNote isHeld={table.hold.isHeld} />
  <SortControls />
  <ColumnMenu />
  <CsvButton what={CSV.hosts} {file} />
</div>

<style>
  div {
    display: flex;
    align-items: center;
    gap: 0.6rem;
    margin-left: auto;
  }

  @media (max-width: 40rem) {
    div {
      gap: 0.3rem;
    }

    div :global(:is(select, .order button, .framed.framed)) {
      height: 2rem;
    }
  }
</style>
