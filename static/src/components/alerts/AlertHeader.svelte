<!-- The top of an alert's page: what is wrong, where, and what can be done. -->
<script lang="ts">
  import { subjectLink } from '../../lib/alerts/list';
  import type { AlertEntry } from '../../lib/generated';
  import { focusNewView } from '../../lib/view-focus';
  import { visitor } from '../../lib/visitor.svelte';
  import { condition, subjectName } from '../../lib/words/alerts';
  import AlertBadge from './AlertBadge.svelte';
  import RowActions from './RowActions.svelte';

  const { alert }: { alert: AlertEntry } = $props();

  const href = $derived(subjectLink(alert));
</script>

<header class="cluster">
  <div>
    <h2 class="view" {@attach (heading: HTMLElement) => void focusNewView(heading)}>
      {condition(alert)}
    </h2>
    <p class="cluster">
      <AlertBadge {alert} />
      <svelte:element this={href ? 'a' : 'span'} {href}
        ><b><bdi>{subjectName(alert)}</bdi></b></svelte:element
      >
    </p>
  </div>
  {#if alert.cleared_ms === undefined && visitor.may('operator')}
    <div class="cluster"><RowActions {alert} isFull /></div>
  {/if}
</header>

<style>
  header {
    justify-content: space-between;
    overflow-wrap: anywhere;
  }
</style>
