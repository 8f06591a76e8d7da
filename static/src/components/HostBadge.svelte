<!-- This badge shows the status of a host, such as OK, Critical or Offline. -->
<script lang="ts">
  import { STATUS_TONES, type Status } from '../lib/fleet/status';
  import { STATUS_NAMES } from '../lib/messages/common';
  import Badge from '../ui/Badge.svelte';

  const { status }: { status: Status } = $props();
</script>

<Badge tone={STATUS_TONES[status]}>{STATUS_NAMES[status]}</Badge>
