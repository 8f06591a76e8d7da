<!--
  This header is shared by the host table and the map. It has the switch between the two views, the
  actions, the most urgent alerts, the search field and the state filters.
-->
<script lang="ts">
  import { alerts } from '../lib/alerts/alerts.svelte';
  import { clock } from '../lib/clock.svelte';
  import { withStates } from '../lib/filter/filter';
  import { selection } from '../lib/filter/selection.svelte';
  import { firstScreen } from '../lib/first-screen.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import { STATUS_TONES, STATUSES, type Status } from '../lib/fleet/status';
  import { trackerHosts } from '../lib/hosts/trackers';
  import { HOST_VIEWS, NAVIGATION, outdatedTrackers } from '../lib/messages/app';
  import { STATUS_NAMES } from '../lib/messages/common';
  import { STATUS_EXPLANATIONS } from '../lib/messages/filter';
  import { link, route } from '../lib/route.svelte';
  import { table } from '../lib/table/table.svelte';
  import { visitor } from '../lib/visitor.svelte';
  import StateFilters from '../ui/StateFilters.svelte';
  import AlertBanner from './alerts/AlertBanner.svelte';
  import FilterActions from './filter/FilterActions.svelte';
  import FilterBar from './filter/FilterBar.svelte';
  import AddButton from './hosts/AddButton.svelte';
  import OrderNote from './OrderNote.svelte';
  import TableMenu from './table/TableMenu.svelte';

  const outdated = $derived(visitor.may('operator') ? trackerHosts(fleet).outdated.length : 0);
  const { states } = $derived(selection.filter);

  function toggle(status: Status | undefined) {
    const others = states.filter((one) => one !== status);
    const isAdded = status !== undefined && others.length === states.length;
    const chosen = isAdded ? [...others, status] : others;
    route.change({ q: withStates(route.query.q ?? '', status ? chosen : []) });
  }
</script>

<div class="stack">
  <div class="cluster">
    <h2 class="view">{NAVIGATION.sections.host}</h2>
    <nav class="segmented" aria-label={HOST_VIEWS.label}>
      {#each ['table', 'map'] as const as view (view)}
        <a
          class="button"
          href={firstScreen.link(view)}
          aria-current={route.view === view ? 'page' : undefined}
        >
          {HOST_VIEWS[view]}
        </a>
      {/each}
    </nav>
    {#if outdated > 0}
      <small>
        <a href={link('settings', { tab: 'machines' })}>{outdatedTrackers(outdated)}</a>
      </small>
    {/if}
    <div class="cluster end">
      <span class="not-on-phone"><OrderNote isFrozen={table.orderFreeze.isFrozen} /></span>
      {#if visitor.seesAddHostCommand}<AddButton />{/if}
      {#if route.view === 'table'}<TableMenu />{/if}
    </div>
  </div>
  <AlertBanner />
  <FilterBar>
    <FilterActions />
    <StateFilters
      total={fleet.total}
      states={STATUSES}
      countOf={(status: Status) => fleet.counts[status]}
      names={STATUS_NAMES}
      tones={STATUS_TONES}
      explanations={STATUS_EXPLANATIONS}
      chosen={states}
      {toggle}
      isQuiet={(status: Status) => alerts.areAllQuiet(status, clock.serverNowMs)}
      isLive={fleet.canDetectLateness}
    />
  </FilterBar>
</div>

<style>
  .stack {
    gap: clamp(var(--gap-small), 1vw, var(--gap));
    margin-bottom: clamp(var(--gap-small), 1vw, var(--gap));
  }

  .cluster {
    column-gap: clamp(0.3rem, 1vw, var(--padding));
  }

  @media (width <= 40rem) {
    small {
      flex-basis: 100%;
      order: 1;
    }

    .cluster :global(:is(.button, .primary)) {
      padding-inline: 0.4rem;
      font-size: var(--text-small);
    }
  }
</style>
