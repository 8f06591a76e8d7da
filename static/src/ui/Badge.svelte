<!--
  A badge shows a state as text, shape and colour. Without a tone it is a neutral tag, such as a
  host's label.
-->
<script lang="ts">
  import type { HTMLAttributes } from 'svelte/elements';
  import Shape from './Shape.svelte';
  import type { Tone } from './tone';

  interface Props extends HTMLAttributes<HTMLSpanElement> {
    tone?: Tone | undefined;
    /** Omits the shape, for a badge that shows only a number. */
    isCount?: boolean;
    /** Takes the colour from a problem that is acknowledged or silenced. */
    isQuiet?: boolean;
  }
  const { tone, isCount = false, isQuiet = false, children, ...others }: Props = $props();
</script>

<span {...others} class={['badge', { quiet: isQuiet }]} data-tone={tone}>
  {#if tone && !isCount}<Shape {tone} />{/if}
  {@render children?.()}
</span>

<style>
  .badge {
    display: inline-flex;
    gap: 0.38em;
    align-items: center;
    max-width: 100%;
    padding: 0.12em 0.55em;
    font-size: var(--text-small);
    font-weight: 600;
    line-height: 1.35;
    white-space: nowrap;
    border: 1px solid transparent;
    border-radius: 99px;
  }

  .badge:not([data-tone]) {
    font-weight: 400;
    white-space: normal;
    overflow-wrap: anywhere;
    background: var(--track);
  }

  [data-tone='bad'] {
    color: var(--high);
    background: var(--high-soft);
    border-color: color-mix(in srgb, var(--high) 35%, transparent);
  }

  [data-tone='warning'] {
    color: var(--medium);
    background: var(--medium-soft);
    border-color: color-mix(in srgb, var(--medium) 35%, transparent);
  }

  .quiet:is([data-tone='bad'], [data-tone='warning']) {
    color: var(--ink-soft);
    background: none;
    border-color: var(--line-strong);
  }

  [data-tone='unknown'] {
    color: var(--ink-soft);
    border: 1px dashed var(--control);
  }

  /* A healthy state has no background, so that problems stand out. */
  [data-tone='good'] {
    padding-inline: 0;
    font-weight: 500;
    color: var(--good);
  }
</style>
