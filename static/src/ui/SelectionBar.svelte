<!-- This bar has the actions on the selected rows of a list, and stays in sight below it. -->
<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    label: string;
    /** Says what is selected. The bar is hidden while this is empty. */
    status: string;
    /** A remark below the actions. */
    note?: string;
    children: Snippet;
  }
  const { label, status, note = '', children }: Props = $props();
</script>

<p class="unseen" role="status">{status}</p>
{#if status !== ''}
  <section class="card screen-only" aria-label={label}>
    <div>
      <p title={status}>{status}</p>
      {@render children()}
    </div>
    {#if note}<small>{note}</small>{/if}
  </section>
{/if}

<style>
  section {
    position: sticky;
    bottom: calc(var(--bottom-bar) + var(--gap-small));
    z-index: 2;
    width: fit-content;
    max-width: 100%;
    margin: var(--gap-small) auto 0;
    padding: var(--gap-small) var(--gap);
    border-color: var(--line-strong);
    box-shadow: var(--shadow);
  }

  div {
    display: flex;
    gap: var(--gap-small);
    align-items: center;
    justify-content: center;
    white-space: nowrap;
  }

  p {
    overflow: hidden;
    text-overflow: ellipsis;
  }
</style>
