<!-- Explains an empty view, and what to do next. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import Command from './Command.svelte';

  interface Props {
    heading: string;
    text: string;
    command?: string;
    after?: string;
    /** Fades in, so that a short state does not flash. */
    quiet?: boolean;
    children?: Snippet;
  }
  const { heading, text, command, after, quiet = false, children }: Props = $props();
</script>

<section class:quiet>
  <h2>{heading}</h2>
  {#if text}<p>{text}</p>{/if}
  {#if command}<div class="command"><Command {command} /></div>{/if}
  {#if after}<p class="after">{after}</p>{/if}
  {@render children?.()}
</section>

<style>
  section {
    max-width: 50rem;
    margin: clamp(2.5rem, 12vh, 8rem) auto 0;
    padding-inline: 0.5rem;
    text-align: center;
  }

  h2 {
    margin: 0 0 0.4rem;
    font-size: 1.5rem;
    font-weight: 650;
    letter-spacing: -0.02em;
  }

  p {
    margin: 0 0 1.25rem;
    color: var(--ink-soft);
    text-wrap: balance;
  }

  .after {
    font-size: 0.9rem;
    overflow-wrap: anywhere;
  }

  .command {
    margin-bottom: 1.1rem;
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
