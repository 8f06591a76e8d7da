<!-- This badge shows the state of a container, a service or a drive. -->
<script lang="ts">
  import type { ItemState } from '../../lib/generated';
  import { STATE_TONES } from '../../lib/lists/states';
  import { RUNNING, STATE_NAMES } from '../../lib/messages/lists';
  import Badge from '../../ui/Badge.svelte';

  interface Props {
    state: ItemState | undefined;
    isRunning?: boolean;
    isQuiet?: boolean;
  }
  const { state, isRunning = false, isQuiet = false }: Props = $props();
</script>

{#if state}
  <Badge tone={STATE_TONES[state]} {isQuiet}>
    {state === 'ok' && isRunning ? RUNNING : STATE_NAMES[state]}
  </Badge>
{/if}
