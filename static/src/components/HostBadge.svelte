<!-- This badge shows the status of a host, such as OK, Critical or Offline. -->
<script lang="ts">
  import { alerts } from '../lib/alerts/alerts.svelte';
  import { STATUS_TONES, type Status } from '../lib/fleet/status';
  import { STATUS_NAMES } from '../lib/messages/common';
  import Badge from '../ui/Badge.svelte';

  const { host, status }: { host: string; status: Status } = $props();
</script>

<Badge tone={STATUS_TONES[status]} isQuiet={alerts.isQuiet(host)}>{STATUS_NAMES[status]}</Badge>
