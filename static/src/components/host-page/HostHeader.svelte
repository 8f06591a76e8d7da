<!--
  The header of a host's page shows its name, state and labels, and holds the page's controls.
-->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { clock } from '../../lib/clock.svelte';
  import type { Detail } from '../../lib/fleet/detail';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { stateOf } from '../../lib/fleet/host-state';
  import type { Freshness } from '../../lib/fleet/store';
  import * as messages from '../../lib/messages/host-page';
  import { route } from '../../lib/route.svelte';
  import Badge from '../../ui/Badge.svelte';
  import Icon from '../../ui/Icon.svelte';
  import HostBadge from '../HostBadge.svelte';
  import HostNotes from '../hosts/HostNotes.svelte';
  import Instant from '../Instant.svelte';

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

  const TONES = { late: 'warning', offline: 'bad', unknown: 'unknown' } as const;

  const state = $derived(freshness ?? 'unknown');
  const title = $derived(hostTitle(host));
  const back = $derived(messages.BACK[route.fleetView === 'alerts' ? 'alerts' : 'hosts']);
  const index = $derived(fleet.indexOf(host));
  const health = $derived.by(() => {
    if (alerts.paused.has(host)) return 'paused';
    if (index === undefined || state !== 'fresh') return undefined;
    const grade = fleet.store.grade(index, clock.serverNowMs);
    return stateOf(fleet.store, index, grade, () => alerts.of(host));
  });
</script>

<header class="cluster">
  <div class="cluster">
    {#if hasBackLink}
      <a class="button quiet screen-only" href={route.fleetLink} aria-label={back} title={back}
        ><Icon name="left" /></a
      >
    {/if}
    <h2 class="view"><bdi>{title}</bdi></h2>
    {#if title !== host}<span class="soft" title={messages.HOST_NAME}>{host}</span>{/if}
    {#if health}<HostBadge state={health} />{/if}
    <span role="status" data-freshness={state}>
      {#if state === 'fresh'}
        <small>{messages.HOST_FRESHNESS.fresh}</small>
      {:else}
        <Badge tone={TONES[state]}
          >{detail || freshness ? messages.HOST_FRESHNESS[state] : messages.NO_DATA}</Badge
        >
      {/if}
    </span>
    {#each Object.entries(detail?.labels ?? {}) as [name, value] (name)}
      <Badge title={messages.LABEL}>{value === '' ? name : `${name}=${value}`}</Badge>
    {/each}
  </div>
  <div class="cluster controls">{@render children()}</div>
</header>
{#if detail && state !== 'fresh'}
  <p class="soft" data-last-sample>
    {messages.LAST_SAMPLE}
    <Instant atMs={detail.received_ms} />
    {#if freshness}
      {messages.overdue(clock.serverNowMs - detail.received_ms, detail.analysis.interval_ms)}
    {/if}
  </p>
{/if}
<HostNotes {host} />

<style>
  header {
    align-items: start;

    > :first-child {
      flex: 1 1 20rem;
      min-width: 0;
      min-height: var(--control-height);
    }
  }

  .button {
    margin-inline: -0.6rem -0.4rem;
  }

  @media (width <= 40rem) {
    .controls {
      flex: 1;
      justify-content: end;

      > :global(div:first-child) {
        margin-right: auto;
      }
    }
  }
</style>
