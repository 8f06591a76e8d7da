<!--
  This message appears when no host matches the filter, and has a button that clears the filter.
-->
<script lang="ts">
  import * as messages from '../../lib/messages/filter';
  import { route } from '../../lib/route.svelte';
  import EmptyState from '../../ui/EmptyState.svelte';

  interface Props {
    /** Moves the focus elsewhere, because the button disappears once hosts are listed again. */
    focus: () => void;
  }
  const { focus }: Props = $props();
</script>

<EmptyState heading={messages.NO_MATCH.heading} text={messages.NO_MATCH.text}>
  <button
    type="button"
    class="primary"
    onclick={() => {
      route.change({ q: undefined });
      focus();
    }}
  >
    {messages.NO_MATCH.action}
  </button>
</EmptyState>
