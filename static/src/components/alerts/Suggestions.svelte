<!--
  This `datalist` suggests hosts and labels for the input whose `list` attribute is `id`. A host
  matches by its name or its display name.
-->
<script lang="ts">
  import { targets } from '../../lib/alerts/targets.svelte';
  import { hostName } from '../../lib/messages/alerts';

  interface Props {
    id: string;
    typed: string;
    withLabels?: boolean;
    /** Also suggests the hub and the checks, which can have alerts but are not hosts. */
    withOthers?: boolean;
  }
  const { id, typed, withLabels, withOthers }: Props = $props();

  /** Browsers become slow with many suggestions. */
  const MAX_SHOWN = 50;

  const hosts = $derived(targets.matching(typed));
  const labels = $derived(
    withLabels ? [...targets.labels.keys()].filter((one) => one.includes(typed.trim())) : [],
  );
</script>

<datalist {id}>
  {#each hosts.slice(0, MAX_SHOWN) as host (host)}
    <option value={host} label={hostName(host) === host ? undefined : hostName(host)}></option>
  {/each}
  {#each [...labels.slice(0, MAX_SHOWN), ...(withOthers ? targets.others.map(hostName) : [])] as value (value)}
    <option {value}></option>
  {/each}
</datalist>
