<!-- This table lists processes with their CPU and memory usage, and can be sorted by either. -->
<script lang="ts">
  import * as format from '../../lib/format';
  import type { Process } from '../../lib/generated';
  import type { ProcessMetric } from '../../lib/host-page/busy-samples';
  import { PANELS } from '../../lib/messages/host-page';
  import Table, { type Column } from '../../ui/Table.svelte';

  interface Props {
    processes: readonly Process[];
    sortedBy?: ProcessMetric;
  }
  let { processes, sortedBy = $bindable('cpu_percentage') }: Props = $props();

  const metricColumn = (id: ProcessMetric, heading: string, write: (value: number) => string) =>
    ({
      id,
      heading,
      kind: 'number',
      isSortable: true,
      text: (one: Process) => write(one[id]),
    }) as const;

  const COLUMNS: Column<Process>[] = [
    { id: 'name', heading: PANELS.process, kind: 'name', text: ({ name }: Process) => name },
    { id: 'pid', heading: PANELS.pid, kind: 'number', text: ({ pid }: Process) => String(pid) },
    metricColumn('cpu_percentage', PANELS.cpu, format.percentage),
    metricColumn('memory_bytes', PANELS.memory, format.bytes),
  ];
</script>

<Table
  caption={PANELS.processes}
  columns={COLUMNS}
  rows={processes.toSorted((one, other) => other[sortedBy] - one[sortedBy])}
  sort={{ by: sortedBy, direction: 'descending' }}
  sortBy={(id: string) => (sortedBy = id as ProcessMetric)}
  isCompact
/>
