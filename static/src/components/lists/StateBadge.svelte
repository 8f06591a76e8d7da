<!-- This badge shows the state of a container, a service or a drive. -->
<script lang="ts">
  import type { ItemState } from '../../lib/generated';
  import { STATE_TONES } from '../../lib/lists/states';
  import { RUNNING, STATE_NAMES } from '../../lib/messages/lists';
  import Badge from '../../ui/Badge.svelte';

  const { state, isRunning = false }: { state: ItemState | undefined; isRunning?: boolean } =
    $props();
</script>

{#if state}
  <Badge tone={STATE_TONES[state]}
    >{state === 'ok' && isRunning ? RUNNING : STATE_NAMES[state]}</Badge
  >
{/if}
