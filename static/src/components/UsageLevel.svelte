<!--
  This shows the analyzer's level of usage as a word, and as a circle that is empty, half or full. It
  is never red or amber, because a busy host is not an unhealthy one.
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

  span::before {
    display: inline-block;
    width: 0.75em;
    height: 0.75em;
    margin-right: 0.35em;
    content: '';
    background: linear-gradient(to right, currentColor var(--filled, 0%), transparent 0);
    border: 1.5px solid;
    border-radius: 50%;
  }

  [data-level='MEDIUM'] {
    --filled: 50%;
    color: var(--usage-medium);
  }

  [data-level='HIGH'] {
    --filled: 100%;
    font-weight: 700;
    color: var(--usage-high);
  }
</style>
