<!-- A level as word, shape and colour. -->
<script lang="ts">
  import type { Grade } from '../lib/levels';
  import { LEVEL_WORDS } from '../lib/words/common';
  import LevelShape from './LevelShape.svelte';

  const { level, word }: { level: Grade; word?: string | undefined } = $props();
</script>

<span class="badge" data-level={level}>
  <LevelShape {level} />
  {word ?? LEVEL_WORDS[level]}
</span>

<style>
  .badge {
    display: inline-flex;
    align-items: center;
    gap: 0.38em;
    padding: 0.14em 0.6em 0.14em 0.5em;
    font-size: 0.78rem;
    font-weight: 600;
    line-height: 1.35;
    border: 1px solid transparent;
    border-radius: 99px;
    white-space: nowrap;
  }

  .badge[data-level='SILENT'],
  .badge[data-level='HIGH'] {
    color: var(--high-ink);
    background: var(--high);
  }

  .badge[data-level='MEDIUM'] {
    color: var(--medium);
    background: var(--medium-soft);
    border-color: color-mix(in srgb, var(--medium) 35%, transparent);
  }

  .badge[data-level='UNKNOWN'] {
    color: var(--ink-soft);
    border: 1px dashed var(--control);
  }

  .badge[data-level='LOW'] {
    font-weight: 500;
    color: var(--low);
  }
</style>
