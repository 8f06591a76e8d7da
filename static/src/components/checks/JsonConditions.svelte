<!--
  These fields of the check form edit the conditions that a JSON response must meet, one in each
  row.
-->
<script lang="ts">
  import { tick } from 'svelte';
  import { isFilled, needsValue, type JsonCondition } from '../../lib/checks/conditions';
  import { CONDITIONS as MESSAGES, OPERATORS } from '../../lib/messages/check-form';
  import type { Path } from '../../lib/settings/values';
  import Field from '../../ui/Field.svelte';
  import SelectField from '../../ui/SelectField.svelte';

  let { path, rows = $bindable() }: { path: Path; rows: JsonCondition[] } = $props();

  let adder: HTMLElement | undefined = $state();

  async function add() {
    rows.push({ path: '', operator: 'equals', value: '' });
    await tick();
    adder?.previousElementSibling?.querySelector('input')?.focus();
  }

  function remove(at: number) {
    rows.splice(at, 1);
    adder?.focus();
  }
</script>

{#each rows as row, at (row)}
  <fieldset class="form-row" aria-label={MESSAGES.one(at + 1)}>
    <Field
      label={MESSAGES.path}
      path={[...path, String(rows.filter(isFilled).indexOf(row))]}
      placeholder="data.status"
      bind:value={row.path}
    />
    <SelectField
      label={MESSAGES.operator}
      options={new Set([...Object.keys(OPERATORS), row.operator])}
      textOf={(operator: string) => OPERATORS[operator] ?? operator}
      bind:value={row.operator}
    />
    {#if needsValue(row.operator)}
      <Field
        label={MESSAGES.value}
        placeholder={row.operator === 'one_of' ? 'ok, idle' : ''}
        bind:value={row.value}
      />
    {/if}
    <button
      type="button"
      class="link"
      aria-label="{MESSAGES.remove} {MESSAGES.one(at + 1)}"
      onclick={() => {
        remove(at);
      }}
    >
      {MESSAGES.remove}
    </button>
  </fieldset>
{/each}
<button type="button" class="small" onclick={add} bind:this={adder}>{MESSAGES.add}</button>

<style>
  fieldset {
    row-gap: var(--gap-small);
    margin-bottom: var(--gap);
  }

  .link {
    place-self: end start;
  }
</style>
