<!--
  This component replaces the virtual list in tests, where there is no layout. It renders every
  line.
-->
<script lang="ts">
  import type { Snippet } from 'svelte';

  type Key = number | string;
  const { data, children }: { data: readonly Key[]; children: Snippet<[Key, number]> } = $props();

  export const getScrollOffset = () => 0;
  export const getViewportSize = () => Infinity;
  export const getItemOffset = () => 0;
  export const findItemIndex = (offset: number) => (offset > 0 ? data.length - 1 : 0);
  export const scrollToIndex = () => undefined;
</script>

{#each data as key, at (key)}{@render children(key, at)}{/each}
