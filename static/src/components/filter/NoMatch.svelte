<!-- Shown when no host matches the filter, with a button that resets it. -->
<script lang="ts">
  import * as messages from '../../lib/messages/filter';
  import { route } from '../../lib/route.svelte';
  import EmptyState from '../../ui/EmptyState.svelte';

  interface Props {
    /** Takes the focus from the button, which is gone once hosts are listed. */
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
    }}>{messages.NO_MATCH.action}</button
  >
</EmptyState>
