<!--
  This field adds a column for any metric to the host table, and suggests the fleet's metric names.
-->
<script lang="ts">
  import { hosts } from '../../lib/messages/common';
  import { unknownMetric } from '../../lib/messages/filter';
  import { TABLE_MENU } from '../../lib/messages/table';
  import { isMetricName } from '../../lib/metrics';
  import { MetricNames } from '../../lib/metric-names.svelte';
  import { isMetricColumn, MAX_METRIC_COLUMNS, metricColumn } from '../../lib/table/columns';
  import { table } from '../../lib/table/table.svelte';
  import Field from '../../ui/Field.svelte';

  const id = $props.id();
  let text = $state('');
  let problem = $state('');
  let isUsed = $state(false);

  const names = new MetricNames(() => (isUsed ? text.trim() : undefined));

  function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    const name = text.trim();
    if (!isMetricName(name) && names.found.every((one) => one.name !== name)) {
      problem = unknownMetric(name);
    } else if (table.columns.filter(isMetricColumn).length >= MAX_METRIC_COLUMNS) {
      problem = TABLE_MENU.full(MAX_METRIC_COLUMNS);
    } else {
      table.choose([...table.columns, metricColumn(name)]);
      text = '';
    }
  }
</script>

<form {onsubmit}>
  <Field
    label={TABLE_MENU.metric}
    list="{id}-names"
    placeholder={TABLE_MENU.example}
    required
    bind:value={text}
    onfocus={() => (isUsed = true)}
    oninput={() => (problem = '')}
  />
  <datalist id="{id}-names">
    {#each names.found as { name, unit, hosts: count } (`${name} ${unit}`)}
      <option value={name}>{hosts(count)}</option>
    {/each}
  </datalist>
  <button type="submit">{TABLE_MENU.add}</button>
</form>
<p class="form-problem" role="alert">{problem}</p>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: var(--gap-small);
    align-items: end;
  }
</style>
