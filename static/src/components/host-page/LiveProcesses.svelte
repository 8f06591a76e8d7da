<!-- This panel lists the busiest processes in a host's latest sample. -->
<script lang="ts">
  import type { Process } from '../../lib/generated';
  import { processesPath } from '../../lib/host-page/busy-samples';
  import { CSV } from '../../lib/messages/common';
  import { PANELS } from '../../lib/messages/host-page';
  import Panel from './Panel.svelte';
  import ProcessTable from './ProcessTable.svelte';

  interface Props {
    host: string;
    processes: readonly Process[];
    isFresh: boolean;
  }
  const { host, processes, isFresh }: Props = $props();
</script>

<Panel
  heading={isFresh ? PANELS.processes : PANELS.lastProcesses}
  what={CSV.processes}
  file={() => ({ name: `${host} processes`, requests: [[processesPath(host), { when: 'now' }]] })}
>
  <ProcessTable {processes} />
  <p class="screen-only"><small>{PANELS.pastProcesses}</small></p>
</Panel>

<style>
  p {
    margin-top: var(--gap-small);
  }
</style>
