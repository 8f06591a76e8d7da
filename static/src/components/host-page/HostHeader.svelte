<!--
  The header of a host's page shows its name, status, level of usage and a line of facts, and holds
  the page's controls.
-->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { clock } from '../../lib/clock.svelte';
  import type { Detail } from '../../lib/fleet/detail';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import type { Freshness } from '../../lib/fleet/store';
  import * as format from '../../lib/format';
  import { isDockerDesktop } from '../../lib/host-page/docker-desktop';
  import { lastSeen } from '../../lib/messages/common';
  import * as messages from '../../lib/messages/host-page';
  import { route } from '../../lib/route.svelte';
  import Badge from '../../ui/Badge.svelte';
  import Icon from '../../ui/Icon.svelte';
  import HostBadge from '../HostBadge.svelte';
  import HostNotes from '../hosts/HostNotes.svelte';
  import UsageLevel from '../UsageLevel.svelte';

  interface Props {
    host: string;
    detail: Detail | null;
    /**
     * Whether the host's samples arrive on time, or `undefined` while that cannot be determined.
     */
    freshness: Freshness | undefined;
    hasBackLink: boolean;
    /** The controls beside the name. */
    children: Snippet;
  }
  const { host, detail, freshness, hasBackLink, children }: Props = $props();

  const state = $derived(freshness ?? 'unknown');
  const title = $derived(hostTitle(host));
  const back = $derived(messages.BACK[route.fleetView === 'alerts' ? 'alerts' : 'hosts']);
  const uptimeSeconds = $derived(detail?.analysis.uptime_seconds);
  const index = $derived(fleet.indexOf(host));
  const status = $derived.by(() => {
    if (index !== undefined) return fleet.store.status(index, clock.serverNowMs);
    if (freshness === 'offline') return freshness;
    return alerts.paused.has(host) ? 'paused' : 'unknown';
  });
</script>

<header>
  <div class="cluster">
    {#if hasBackLink}
      <a class="button quiet screen-only" href={route.fleetLink} aria-label={back} title={back}>
        <Icon name="left" />
      </a>
    {/if}
    <h2 class="view"><bdi>{title}</bdi></h2>
    <span role="status" data-freshness={state}><HostBadge {host} {status} /></span>
    {#if detail && state === 'fresh'}
      <span class="usage"><UsageLevel level={detail.analysis.level} /> {messages.USAGE}</span>
    {/if}
  </div>
  <p class="cluster soft facts">
    {#if title !== host}<span title={messages.HOST_NAME}>{host}</span>{/if}
    {#if detail && state !== 'fresh'}
      <time datetime={format.iso(detail.received_ms)} title={format.localTime(detail.received_ms)}>
        {lastSeen(clock.serverNowMs - detail.received_ms)}
      </time>
    {:else if uptimeSeconds !== undefined}
      <span>{messages.upFor(uptimeSeconds)}</span>
    {/if}
    {#if detail?.system?.os}<span class="not-on-phone">{detail.system.os}</span>{/if}
    {#each Object.entries(detail?.labels ?? {}) as [name, value] (name)}
      <Badge title={messages.LABEL}>{value === '' ? name : `${name}=${value}`}</Badge>
    {/each}
  </p>
  <div class="cluster controls">{@render children()}</div>
</header>
<HostNotes {host} />
{#if isDockerDesktop(host, detail?.system)}<p class="callout">{messages.DOCKER_DESKTOP}</p>{/if}

<style>
  header {
    display: grid;
    grid-template-columns: minmax(0, 1fr) fit-content(60%);
    gap: 0.15rem var(--gap);
  }

  .button {
    margin-inline: -0.6rem -0.4rem;
  }

  .usage {
    margin-left: 0.25rem;
    color: var(--ink-soft);
  }

  .facts {
    grid-column: 1 / -1;
    gap: 0.25rem;

    > :is(span, time) {
      margin-right: clamp(0.2rem, 1vw, 0.7rem);
    }
  }

  .controls {
    grid-area: 1 / 2;
    align-self: start;
    justify-content: end;
  }

  @media (width <= 40rem) {
    header {
      grid-template-columns: minmax(0, 1fr);
    }

    .facts {
      font-size: var(--text-small);
    }

    .controls {
      grid-area: auto;
      margin-top: var(--gap-small);

      > :global(div:first-child) {
        margin-right: auto;
      }
    }
  }
</style>
