<!-- This bar shows the hosts that are picked in the host table, and a link that compares them. -->
<script lang="ts">
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { PICKED } from '../../lib/messages/table';
  import { link, route } from '../../lib/route.svelte';
  import SelectionBar from '../../ui/SelectionBar.svelte';

  interface Props {
    picked: readonly string[];
    /** Moves the focus elsewhere, because the button disappears when the selection is cleared. */
    focus: () => void;
  }
  const { picked, focus }: Props = $props();

  const status = $derived(picked.length > 0 ? PICKED.status(picked.map(hostTitle)) : '');
</script>

<SelectionBar label={PICKED.label} {status}>
  {#if picked.length > 1}
    <a class="button primary" id="compare-picked" href={link('compare', { hosts: picked.join() })}>
      {PICKED.compare(picked.length)}
    </a>
  {/if}
  <button
    type="button"
    onclick={() => {
      route.change({ hosts: undefined }, 'replace');
      focus();
    }}
  >
    {PICKED.clear}
  </button>
</SelectionBar>
