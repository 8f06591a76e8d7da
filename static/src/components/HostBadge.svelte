<!-- This badge shows the state of a host, such as OK, high or offline. -->
<script lang="ts">
  import { STATE_TONES, type HostState } from '../lib/fleet/host-state';
  import { STATE_NAMES } from '../lib/messages/common';
  import Badge from '../ui/Badge.svelte';

  const { state }: { state: HostState } = $props();
</script>

<Badge tone={STATE_TONES[state]}>{STATE_NAMES[state]}</Badge>
