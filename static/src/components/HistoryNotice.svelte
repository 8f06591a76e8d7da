<!-- Explains why history or another part of the data is missing or behind. -->
<script lang="ts">
  import { TRY_AGAIN } from '../lib/messages/host-page';

  interface Props {
    message: string;
    /** Adds a button, for problems without automatic retries. */
    retry?: (() => void) | undefined;
  }
  const { message, retry }: Props = $props();
</script>

<p class="callout cluster">
  <span role="status">{message}</span>
  {#if retry}<button type="button" class="small" onclick={retry}>{TRY_AGAIN}</button>{/if}
</p>
