<!-- This table shows a short list of alerts, each with its actions. Long lists use `AlertGrid`. -->
<script lang="ts">
  import type { AlertEntry } from '../../lib/generated';
  import AlertRow from './AlertRow.svelte';

  interface Props {
    alerts: readonly AlertEntry[];
    /** The table's name for screen readers. */
    label: string;
    withHost?: boolean;
    /** The data attribute in which each row carries its alert's id. */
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
