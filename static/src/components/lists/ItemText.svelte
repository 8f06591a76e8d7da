<!-- Named texts in a line, such as the facts or the values of an item. -->
<script lang="ts">
  import type { ItemRow } from '../../lib/lists/rows';
  import { factName, itemValue } from '../../lib/messages/lists';
  import { columnName } from '../../lib/messages/metrics';

  interface Props {
    facts?: ItemRow['facts'];
    values?: ItemRow['values'];
    /** The facts that are shown elsewhere. */
    without?: readonly (string | undefined)[];
  }
  const { facts = {}, values = {}, without = [] }: Props = $props();

  const pairs = $derived([
    ...Object.entries(values).map(([name, metric]) => [columnName(name), itemValue(metric)]),
    ...Object.entries(facts).flatMap(([name, text]) =>
      without.includes(name) ? [] : [[factName(name), text]],
    ),
  ]);
</script>

{#if pairs.length > 0}
  <small class="cluster">
    {#each pairs as [name, text], position (position)}<span>{name} <bdi>{text}</bdi></span>{/each}
  </small>
{/if}

<style>
  small {
    gap: 0 var(--gap);
    overflow-wrap: anywhere;
  }

  bdi {
    color: var(--ink);
  }
</style>
