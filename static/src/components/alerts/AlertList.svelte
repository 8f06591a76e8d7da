<!-- A short list of alerts, each with its actions. -->
<script lang="ts">
  import type { AlertEntry } from '../../lib/generated';
  import AlertRow from './AlertRow.svelte';

  interface Props {
    alerts: readonly AlertEntry[];
    /** For screen readers. */
    label: string;
    withHost?: boolean;
    /** The attribute that has each alert's id. */
    attribute?: `data-${string}`;
  }
  const { alerts, label, withHost = true, attribute = 'data-alert' }: Props = $props();
</script>

<div class="card" role="table" aria-label={label}>
  {#each alerts as alert, position (alert.id)}
    <AlertRow {alert} {withHost} aria-rowindex={position + 1} {...{ [attribute]: alert.id }} />
  {/each}
</div>

<style>
  div {
    padding: 0;
  }
</style>
