<!-- An alert's title names the host or check if that is itself the problem: "shop is down". -->
<script lang="ts">
  import { checkOf } from '../../lib/alerts/kinds';
  import type { AlertEntry } from '../../lib/generated';
  import { condition, subjectName } from '../../lib/messages/alerts';

  /** `withHost` names the host in any case, for a place that does not show it beside the title. */
  const { alert, withHost = false }: { alert: AlertEntry; withHost?: boolean } = $props();

  const predicate = $derived(alert.text?.predicate);
</script>

{#if predicate}
  <bdi>{subjectName(alert)}</bdi> {predicate}
{:else if withHost || checkOf(alert)}
  <bdi>{subjectName(alert)}</bdi>: {condition(alert)}
{:else}
  {condition(alert)}
{/if}
