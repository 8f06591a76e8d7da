<!-- This component shows an item's values and facts on one line, as pairs of name and text. -->
<script lang="ts">
  import type { ItemRow } from '../../lib/lists/rows';
  import { factPair, itemValue } from '../../lib/messages/lists';
  import { columnName } from '../../lib/messages/metrics';

  interface Props {
    facts?: ItemRow['facts'];
    values?: ItemRow['values'];
    /** The facts to omit, because they are shown elsewhere. */
    without?: readonly (string | undefined)[];
  }
  const { facts = {}, values = {}, without = [] }: Props = $props();

  const pairs = $derived([
    ...Object.entries(values).map(([name, metric]) => [columnName(name), itemValue(metric)]),
    ...Object.entries(facts).flatMap(([name, text]) =>
      without.includes(name) ? [] : [factPair(name, text)],
    ),
  ]);
</script>

{#if pairs.length > 0}
  <small class="cluster">
    {#each pairs as [name, text], position (position)}<span>{name}: <bdi>{text}</bdi></span>{/each}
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
