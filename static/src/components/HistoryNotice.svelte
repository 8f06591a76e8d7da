<!-- This notice explains why history or other data is missing or delayed. -->
<script lang="ts">
  import { TRY_AGAIN } from '../lib/messages/host-page';

  interface Props {
    message: string;
    /** Adds a retry button. Pass it for problems that are not retried automatically. */
    retry?: (() => void) | undefined;
  }
  const { message, retry }: Props = $props();
</script>

<p class="callout cluster">
  <span role="status">{message}</span>
  {#if retry}<button type="button" class="small" onclick={retry}>{TRY_AGAIN}</button>{/if}
</p>
