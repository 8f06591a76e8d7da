<!--
  This badge names an alert's severity. It turns grey when the alert is handled or ends.
-->
<script lang="ts">
  import { badgeOf } from '../../lib/alerts/badge';
  import { isUrgent } from '../../lib/alerts/colour';
  import type { AlertEntry } from '../../lib/generated';
  import Badge from '../../ui/Badge.svelte';

  const { alert, isOver = false }: { alert: AlertEntry; isOver?: boolean } = $props();

  const { label, tone } = $derived(badgeOf(alert));
</script>

<Badge
  tone={isOver || alert.cleared_ms !== undefined ? undefined : tone}
  isQuiet={!isUrgent(alert)}
>
  {label}
</Badge>
