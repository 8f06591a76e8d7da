<!--
  This shows the analyzer's level of usage as a word. It is never red or amber, because a busy host
  is not an unhealthy one.
-->
<script lang="ts">
  import type { Level } from '../lib/generated';
  import { LEVEL_NAMES } from '../lib/messages/common';

  const { level }: { level: Level | undefined } = $props();
</script>

{#if level !== undefined}<span class="usage" data-level={level}>{LEVEL_NAMES[level]}</span>{/if}

<style>
  span {
    color: var(--ink-soft);
    white-space: nowrap;
  }

  [data-level='MEDIUM'] {
    color: var(--usage-medium);
  }

  [data-level='HIGH'] {
    font-weight: 700;
    color: var(--usage-high);
  }
</style>
