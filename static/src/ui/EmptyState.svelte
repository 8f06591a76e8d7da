<!--
  This message takes the place of a view's content. It explains why there is nothing to show, and
  what to do next.
-->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import Command from './Command.svelte';

  interface Props {
    heading: string;
    text: string;
    command?: string;
    after?: string;
    /** Fades in after a delay, so that a brief state such as loading does not flash. */
    quiet?: boolean;
    children?: Snippet;
  }
  const { heading, text, command, after, quiet = false, children }: Props = $props();
</script>

<section class={['stack', { quiet }]}>
  <h2>{heading}</h2>
  {#if text}<p class="soft">{text}</p>{/if}
  {#if command}<Command {command} />{/if}
  {#if after}<p class="soft">{after}</p>{/if}
  {#if children}<div class="cluster">{@render children()}</div>{/if}
</section>

<style>
  section {
    width: min(46rem, 100%);
    margin: clamp(2rem, 10vh, 7rem) auto;
    text-align: center;
    text-wrap: balance;
  }

  h2 {
    font-size: var(--text-title);
  }

  .cluster {
    justify-content: center;
  }

  .quiet {
    animation: appear 0.3s 0.4s backwards;
  }

  @keyframes appear {
    from {
      opacity: 0;
    }
  }
</style>
