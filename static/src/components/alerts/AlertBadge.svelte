<!--
  This badge names an alert's problem, such as Down or Offline. It turns grey when the alert ends.
-->
<script lang="ts">
  import { badgeOf } from '../../lib/alerts/badge';
  import type { AlertEntry } from '../../lib/generated';
  import Badge from '../../ui/Badge.svelte';

  const { alert, isOver = false }: { alert: AlertEntry; isOver?: boolean } = $props();

  const { label, tone } = $derived(badgeOf(alert));
</script>

<Badge tone={isOver || alert.cleared_ms !== undefined ? undefined : tone}>{label}</Badge>
