<!-- This dialog ends a silence. It first shows what that covers, which may be more than expected. -->
<script lang="ts">
  import { END_SILENCE } from '../../lib/messages/common';
  import Dialog from '../../ui/Dialog.svelte';
  import Silences from './Silences.svelte';

  const { closed, ...subject }: { host: string; resource?: string; closed: () => void } = $props();

  let list: HTMLElement;
</script>

<Dialog heading={END_SILENCE} {closed}>
  <div bind:this={list}>
    <Silences {...subject} ended={() => list.closest('dialog')?.close()} />
  </div>
</Dialog>
