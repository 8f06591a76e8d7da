<!-- This line below a host's name has its problems, and says if they are silenced or acknowledged. -->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { clock } from '../../lib/clock.svelte';
  import * as messages from '../../lib/messages/alerts';
  import { ACKNOWLEDGED } from '../../lib/messages/table';
  import { table } from '../../lib/table/table.svelte';

  const { host, problems }: { host: string; problems: readonly string[] } = $props();

  const shown = $derived(problems.slice(0, table.isCards ? 1 : 3));
  const count = $derived(alerts.countOf(host));
  const silences = $derived(alerts.silencesOf(host));
  const isQuiet = $derived(alerts.isQuiet(host));
</script>

{#if shown.length + count + silences.length > 0}
  <div role="gridcell" data-cell="problems" class={{ soft: isQuiet }}>
    {#if shown.length > 0}
      <span class="problems" title={problems.slice(0, 10).join('\n')}>{shown.join(' · ')}</span>
    {/if}
    <!-- The count matters only if some alerts are not among the problems that are shown. -->
    {#if count > shown.length}
      <small class="alerts" title={messages.describeHostAlerts(count, alerts.of(host))}>
        {messages.alerts(count)}
      </small>
    {/if}
    {#if silences.length > 0}
      <small title={messages.silenceLines(silences, clock.serverNowMs)}>
        {messages.silenceMark(silences)}
      </small>
    {:else if isQuiet}
      <small>{ACKNOWLEDGED}</small>
    {/if}
  </div>
{/if}

<style>
  div {
    display: flex;
    grid-area: 2 / 1 / 3 / -1;
    gap: var(--gap);
    font-size: var(--text-small);
    white-space: nowrap;

    @media (width > 40rem) {
      margin: -0.2rem 0 0.45rem 1.6rem;
    }
  }

  :global([data-status='critical']) > div:not(.soft) {
    color: var(--high);
  }

  :global([data-status='warning']) > div:not(.soft) {
    color: var(--medium);
  }

  span {
    overflow: hidden;
    text-overflow: ellipsis;
  }
</style>
