<!--
  The status view shows whether each part of the hub and each notification channel is working.
-->
<script lang="ts">
  import HistoryStatus from '../components/HistoryStatus.svelte';
  import ManualLink from '../components/ManualLink.svelte';
  import { alerts } from '../lib/alerts/alerts.svelte';
  import { clock } from '../lib/clock.svelte';
  import { connection } from '../lib/live/connection.svelte';
  import { manualLink } from '../lib/manual/link';
  import { channelCondition, channelFacts, CHANNELS } from '../lib/messages/alerting';
  import { MORE } from '../lib/messages/app';
  import {
    LINKS,
    partsOf,
    STATUS,
    toneOf,
    UPDATES,
    type HealthStatus,
  } from '../lib/messages/status';
  import { focusNewView } from '../lib/view-focus';
  import Badge from '../ui/Badge.svelte';
  import Command from '../ui/Command.svelte';

  const { alerting } = $derived(connection);

  $effect(() => {
    connection.subscribe({ rows: [], detail: [] });
  });
</script>

{#snippet subject(name: string, lines: readonly string[])}
  <p>
    <b>{name}</b>
    {#each lines as line, position (position)}<br /><small>{line}</small>{/each}
  </p>
{/snippet}

{#snippet state({ health, text }: HealthStatus)}
  <Badge tone={toneOf(health)} data-mood={health}><span>{text}</span></Badge>
{/snippet}

<section class="stack">
  <h2 class="view" {@attach (heading: HTMLElement) => void focusNewView(heading)}>
    {MORE.views.status}
  </h2>
  <ul class="card entries">
    {#each partsOf(connection, alerts.status) as part (part.id)}
      <li data-link={part.id}>
        {@render subject(LINKS[part.id].name, [part.explanation ?? LINKS[part.id].explanation])}
        {@render state(part)}
      </li>
    {/each}
    <li class="rate">
      {@render subject(UPDATES.name, [UPDATES.explanation])}
      <span>{UPDATES.rate(connection.updatesPerSecond)}</span>
    </li>
  </ul>

  <h3>{CHANNELS.heading}</h3>
  <ul class="card entries">
    {#each alerting.targets as channel, position (position)}
      <li data-target={channel.name}>
        {@render subject(channel.name, channelFacts(channel, clock.serverNowMs))}
        {@render state(channelCondition(channel, alerting))}
      </li>
    {/each}
  </ul>
  {#if alerting.targets.length === 0 && !alerting.mistakes}
    <p class="soft">{alerting.state === 'on' ? CHANNELS.none : CHANNELS.unknown}</p>
  {/if}

  <HistoryStatus />

  <h3>{STATUS.heading}</h3>
  <p class="soft">{STATUS.doctor}</p>
  <Command command={STATUS.command} />
  <ManualLink href={manualLink('troubleshooting')} topic="troubleshooting" />
</section>

<style>
  section {
    max-width: 46rem;
    margin-inline: auto;
  }

  section :global(h3) {
    margin-top: var(--gap);
  }

  span::first-letter {
    text-transform: uppercase;
  }

  li > p {
    flex-basis: 8rem;
  }
</style>
