<!-- This menu downloads the host table as CSV, and chooses its sort order and columns. -->
<script lang="ts">
  import type { CsvFile } from '../../lib/csv';
  import { selection } from '../../lib/filter/selection.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { CSV } from '../../lib/messages/common';
  import * as messages from '../../lib/messages/table';
  import {
    COLUMNS,
    isMetricColumn,
    isSortKey,
    labelColumn,
    metricOf,
    type HostColumn,
  } from '../../lib/table/columns';
  import { table } from '../../lib/table/table.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Menu from '../../ui/Menu.svelte';
  import CsvButton from '../CsvButton.svelte';
  import MetricField from './MetricField.svelte';

  const { columns, hidden, sortKey, direction } = $derived(table);
  const labels = $derived([...selection.catalogue.labels.keys()].map(labelColumn));
  const keys = $derived(new Set([...COLUMNS, ...columns, ...labels, sortKey].filter(isSortKey)));

  /**
   * The metrics that stay in the menu even when they are unticked. Otherwise the checkbox would
   * disappear while it has the focus.
   */
  let removed: readonly HostColumn[] = $state.raw([]);
  const metrics = $derived([...new Set([...columns, ...removed])].filter(isMetricColumn).sort());

  function toggle(column: HostColumn) {
    removed = metrics;
    table.choose(
      columns.includes(column) ? columns.filter((other) => other !== column) : [...columns, column],
    );
  }

  function file(): CsvFile {
    const metric = columns.filter(isMetricColumn).map(metricOf);
    const rows = Array.from(table.listed?.() ?? [], (index) => fleet.store.info(index)?.host ?? '');
    return { name: 'hosts', requests: [['hosts', { metric }]], rows };
  }
</script>

<Menu label={messages.TABLE_MENU.label}>
  <CsvButton what={CSV.hosts} text={messages.TABLE_MENU.download} {file} />
  <hr />
  <div class="cluster">
    <label for="sort-key"><b>{messages.SORT.label}</b></label>
    <select
      id="sort-key"
      value={sortKey}
      onchange={({ currentTarget: { value } }) => {
        if (isSortKey(value)) table.sortBy(value);
      }}
    >
      {#each keys as key (key)}<option value={key}>{messages.heading(key)}</option>{/each}
    </select>
    <button
      type="button"
      aria-label={messages.SORT.reverse(direction)}
      title={messages.SORT.reverse(direction)}
      onclick={() => {
        table.sortBy(sortKey);
      }}
    >
      <Icon name={direction === 'ascending' ? 'up' : 'down'} />
    </button>
  </div>
  <div>
    <fieldset>
      <legend>{messages.TABLE_MENU.columns}</legend>
      {#each [...COLUMNS.slice(1), ...metrics] as column (column)}
        <label class="form-choice" title={messages.explanation(column)}>
          <input
            type="checkbox"
            checked={columns.includes(column)}
            onchange={() => {
              toggle(column);
            }}
          />
          {messages.heading(column)}
        </label>
      {/each}
    </fieldset>
    {#if hidden.length > 0}<small>
        {messages.TABLE_MENU.hidden(hidden.map(messages.heading))}
      </small>{/if}
  </div>
  <div><MetricField /></div>
  <hr />
  <button
    type="button"
    onclick={() => {
      table.choose(table.defaults);
    }}
  >
    {messages.TABLE_MENU.reset}
  </button>
</Menu>

<style>
  div {
    width: 19rem;
    max-width: 100%;
  }

  select {
    flex: 1 1 0;
  }

  fieldset {
    display: grid;
    grid-template-columns: 1fr 1fr;
    row-gap: 0;
  }
</style>
