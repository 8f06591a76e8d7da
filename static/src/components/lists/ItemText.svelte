<!-- The text and the facts of an item, below its name. -->
<script lang="ts">
  import type { Item } from '../../lib/generated/Item';

  const { item }: { item: Pick<Item, 'text' | 'facts'> } = $props();

  const facts = $derived(Object.entries(item.facts ?? {}));
</script>

{#if item.text}<span class="text">{item.text}</span>{/if}
{#if facts.length > 0}
  <small>
    {#each facts as [name, text] (name)}<span>{name} <b>{text}</b></span>{/each}
  </small>
{/if}

<style>
  .text {
    display: inline-block;
    color: var(--ink-soft);
  }

  small {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.8rem;
    font-size: 0.76rem;
    color: var(--ink-soft);
  }

  b {
    font-weight: 400;
    color: var(--ink);
  }
</style>
