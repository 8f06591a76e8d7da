<!--
  This cell of the host table shows a host's status, its silences and its main problems.
-->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import type { Status } from '../../lib/fleet/status';
  import type { Info } from '../../lib/generated';
  import * as alertMessages from '../../lib/messages/alerts';
  import * as messages from '../../lib/messages/table';
  import { isBackFilling } from '../../lib/table/cells';
  import { table } from '../../lib/table/table.svelte';
  import HostBadge from '../HostBadge.svelte';

  interface Props {
    info: Info;
    status: Status;
    problems: readonly string[];
  }
  const { info, status, problems }: Props = $props();

  const shown = $derived(problems.slice(0, table.isCards ? 1 : 2));
  const alertCount = $derived(alerts.countOf(info.host));
  const silences = $derived(alerts.silencesOf(info.host));
</script>

<div role="gridcell" data-cell="level">
  <HostBadge {status} />
  <span class="marks">
    <!-- The count matters only if some alerts are not among the problems that are shown. -->
    {#if alertCount > shown.length}
      <small
        class="alerts"
        title={alertMessages.describeHostAlerts(alertCount, alerts.of(info.host))}
        >{alertMessages.alerts(alertCount)}</small
      >
    {/if}
    {#if silences.length > 0}
      <small title={alertMessages.silenceLines(silences, clock.serverNowMs)}
        >{alertMessages.silenceMark(silences)}</small
      >
    {/if}
    {#if fleet.canDetectLateness && isBackFilling(info.late_ms, clock.serverNowMs)}
      <small title={messages.backFilling(info.late_samples)}>{messages.BACK_FILLING}</small>
    {/if}
  </span>
  <span class="problems" title={problems.slice(0, 10).join('\n')}>
    {#each shown as problem, position (position)}<span>{problem}</span>{/each}
  </span>
</div>

<style>
  div {
    display: grid;
    grid-template-columns: minmax(5.3rem, auto) minmax(0, 1fr);
    column-gap: var(--gap-small);
    place-items: center start;
    overflow: hidden;
    white-space: nowrap;
  }

  .marks {
    display: flex;
    grid-area: 2 / 1;
    gap: var(--gap-small);
  }

  /* Without marks, the badge is centred beside the problems. */
  div:not(:has(small)) > :global(.badge) {
    grid-area: 1 / 1 / 3;
  }

  .problems {
    grid-area: 1 / 2 / 3;
    max-width: 100%;
    font-size: var(--text-small);
  }

  .problems span {
    display: block;
    overflow: hidden;
    text-overflow: ellipsis;
  }

  @media (width <= 40rem) {
    div {
      grid-column: 1 / -1;
      height: 100%;
      grid-template: 100% 0 / auto minmax(0, 1fr) auto;
    }

    .marks {
      grid-area: 1 / 3 / 3;
    }
  }
</style>
