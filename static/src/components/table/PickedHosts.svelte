<!-- This bar shows the hosts that are picked in the host table, and a link that compares them. -->
<script lang="ts">
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { PICKED } from '../../lib/messages/table';
  import { link, route } from '../../lib/route.svelte';

  interface Props {
    picked: readonly string[];
    /** Moves the focus elsewhere, because the button disappears when the selection is cleared. */
    focus: () => void;
  }
  const { picked, focus }: Props = $props();

  const status = $derived(picked.length > 0 ? PICKED.status(picked.map(hostTitle)) : '');
</script>

<p class="unseen" role="status">{status}</p>
{#if picked.length > 0}
  <section class="card screen-only" aria-label={PICKED.label}>
    <p title={status}>{status}</p>
    {#if picked.length > 1}
      <a class="button primary" id="compare-picked" href={link('compare', { hosts: picked.join() })}
        >{PICKED.compare(picked.length)}</a
      >
    {/if}
    <button
      type="button"
      onclick={() => {
        route.change({ hosts: undefined }, 'replace');
        focus();
      }}>{PICKED.clear}</button
    >
  </section>
{/if}

<style>
  section {
    position: sticky;
    bottom: calc(var(--bottom-bar) + var(--gap-small));
    z-index: 2;
    display: flex;
    gap: var(--gap-small);
    align-items: center;
    width: fit-content;
    max-width: 100%;
    margin: var(--gap-small) auto 0;
    padding-block: var(--gap-small);
    white-space: nowrap;
    box-shadow: var(--shadow);
  }

  p {
    overflow: hidden;
    text-overflow: ellipsis;
  }
</style>
