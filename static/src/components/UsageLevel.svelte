<!--
  This shows the analyzer's level of usage as a word and as one to three bars. It is never red or
  amber, because a busy host is not an unhealthy one.
-->
<script lang="ts">
  import { LEVELS } from '../lib/fleet/levels';
  import type { Level } from '../lib/generated';
  import { LEVEL_NAMES } from '../lib/messages/common';

  const { level }: { level: Level | undefined } = $props();
</script>

{#if level !== undefined}
  <span class="usage" data-level={level}>
    <svg viewBox="0 0 14 12" aria-hidden="true">
      {#each LEVELS as one, i (one)}
        <path d="M{2 + 5 * i} 10.5V{8 - 3.25 * i}" class:lit={i <= LEVELS.indexOf(level)} />
      {/each}
    </svg>
    {LEVEL_NAMES[level]}
  </span>
{/if}

<style>
  span {
    display: inline-flex;
    gap: 0.4em;
    align-items: baseline;
    white-space: nowrap;
  }

  [data-level='LOW'] {
    color: var(--ink-soft);
  }

  [data-level='HIGH'] {
    font-weight: 600;
  }

  svg {
    width: 0.95em;
    stroke: var(--line-strong);
    stroke-width: 3;
    stroke-linecap: round;
  }

  .lit {
    stroke: var(--accent);
  }
</style>
