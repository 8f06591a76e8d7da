<!--
  This is a column heading of the host table. A click sorts by the column, and a second click
  reverses the order.
-->
<script lang="ts">
  import * as messages from '../../lib/messages/table';
  import { isNumber, isSortKey, type HostColumn, type LabelColumn } from '../../lib/table/columns';
  import { table } from '../../lib/table/table.svelte';
  import Icon from '../../ui/Icon.svelte';

  const { column }: { column: HostColumn | LabelColumn } = $props();

  const direction = $derived(column === table.sortKey ? table.direction : undefined);
</script>

<div
  class={{ number: isNumber(column) }}
  title={messages.explanation(column)}
  data-column={column}
  data-order={direction}
>
  {#if isSortKey(column)}
    <button
      type="button"
      class="bare"
      aria-label={messages.sortBy(column, direction)}
      onclick={() => {
        table.sortBy(column);
      }}
    >
      <span>{messages.heading(column)}</span>
      {#if direction}<Icon name={direction === 'ascending' ? 'up' : 'down'} />{/if}
    </button>
  {:else}
    {messages.heading(column)}
  {/if}
</div>

<style>
  div {
    font-size: var(--text-small);
    line-height: 1.15;
    color: var(--ink-soft);
  }

  /* Align the heading with the names, not with their checkboxes. */
  [data-column='name'] {
    padding-left: 1.6rem;
  }

  .number {
    text-align: right;
  }

  button {
    gap: 0.15rem;
    max-width: 100%;
  }

  button:hover,
  [data-order] {
    color: var(--ink);
  }

  /* The name of a metric may take two lines. */
  span {
    max-height: 2.3em;
    overflow: hidden;
    text-overflow: ellipsis;
  }
</style>
