<!-- This list shows the active alerts on the page of a host or a check. -->
<script lang="ts">
  import { ordered } from '../../lib/alerts/list';
  import { clock } from '../../lib/clock.svelte';
  import type { AlertEntry } from '../../lib/generated';
  import { LIST_LABEL } from '../../lib/messages/alerts';
  import AlertList from '../alerts/AlertList.svelte';

  const { alerts }: { alerts: readonly AlertEntry[] } = $props();

  const nowMs = $derived(Math.floor(clock.serverNowMs / 1_000) * 1_000);
</script>

{#if alerts.length > 0}
  <AlertList alerts={ordered(alerts, 'level', nowMs)} label={LIST_LABEL} withHost={false} />
{/if}
