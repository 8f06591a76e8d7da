<!--
  This tab of the alerts view lists the active alerts, with filters and bulk actions. Open alerts,
  which nobody has acknowledged or silenced, come first.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { AlertAction } from '../../lib/alerts/actions';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { MAX_ALERTS, readAllActive } from '../../lib/alerts/api';
  import { ActiveByRule } from '../../lib/alerts/by-rule.svelte';
  import { FEW_ALERTS, gradeOf, isOpen, oneOrFirst, ordered, ORDERS } from '../../lib/alerts/list';
  import { clock } from '../../lib/clock.svelte';
  import type { CsvFile } from '../../lib/csv';
  import { isEmpty } from '../../lib/filter/filter';
  import { alertMatcher } from '../../lib/filter/match';
  import { selection } from '../../lib/filter/selection.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import type { AlertEntry } from '../../lib/generated';
  import { connection } from '../../lib/live/connection.svelte';
  import { manualLink } from '../../lib/manual/link';
  import { subjectName } from '../../lib/messages/alerts';
  import * as messages from '../../lib/messages/alert-list';
  import { failure } from '../../lib/messages/settings';
  import { openDialog } from '../../lib/open-dialog';
  import { FreezableList, OrderFreeze } from '../../lib/order-freeze.svelte';
  import { route } from '../../lib/route.svelte';
  import { Form, validationError } from '../../lib/settings/form.svelte';
  import { visitor } from '../../lib/visitor.svelte';
  import EmptyState from '../../ui/EmptyState.svelte';
  import FormProblem from '../../ui/FormProblem.svelte';
  import Icon from '../../ui/Icon.svelte';
  import FilterBar from '../filter/FilterBar.svelte';
  import ManualLink from '../ManualLink.svelte';
  import OrderNote from '../OrderNote.svelte';
  import ActionDialog from './ActionDialog.svelte';
  import AlertFilters from './AlertFilters.svelte';
  import AlertGrid from './AlertGrid.svelte';
  import RecentAlerts from './RecentAlerts.svelte';

  const selectedAlerts = new ActiveByRule(() => route.query);
  const orderFreeze = new OrderFreeze();
  const freezable = new FreezableList<AlertEntry>(({ id }) => id);
  const form = new Form();

  const matches = $derived.by(() => {
    // A level in the filter applies to the alert. All other terms apply to the alert's host.
    const { levels } = selection.filter;
    const filter = { ...selection.filter, levels: [] };
    const hasLevel = (alert: AlertEntry) => levels.length === 0 || levels.includes(gradeOf(alert));
    // The sum of `version` and `membership` is never negative. Reading it makes this run again when
    // the hosts or their metrics change, because the filter may depend on both.
    if (isEmpty(filter) || fleet.version + fleet.membership < 0) return hasLevel;
    const byHost = alertMatcher(
      filter,
      fleet.store,
      untrack(() => clock.serverNowMs),
    );
    // Bulk actions apply to every listed alert, so leave out alerts whose match is uncertain.
    return (alert: AlertEntry) => hasLevel(alert) && byHost(alert) === true;
  });
  /** Rounded to whole seconds, so that the list is not sorted again on every clock tick. */
  const nowMs = $derived(Math.floor(clock.serverNowMs / 1_000) * 1_000);
  const matching = $derived(
    ordered(
      selectedAlerts.active.filter(matches),
      oneOrFirst(ORDERS, route.query.by),
      nowMs,
      subjectName,
    ),
  );
  const open = $derived(matching.filter((alert) => isOpen(alert, nowMs)).length);
  const request = $derived.by(() => {
    const { q, by, host, kind, resource } = route.query;
    return JSON.stringify([q, by, host, kind, resource]);
  });
  const shown = $derived(freezable.next(matching, request, orderFreeze.isFrozen));
  const isOver = (alert: AlertEntry) => !selectedAlerts.active.some(({ id }) => id === alert.id);

  const isFiltered = $derived.by(() => {
    const { q, host, kind, resource } = route.query;
    return (q ?? host ?? kind ?? resource) !== undefined;
  });
  const isShort = $derived(!isFiltered && alerts.total <= FEW_ALERTS);
  /**
   * Once shown, the filter controls stay. Otherwise clearing a filter could hide them all,
   * including the one that has the focus.
   */
  let wasFilterable = false;
  const isFilterable = $derived.by(() => (wasFilterable ||= !isShort));

  /** The ids of the ticked alerts. Actions skip those that a filter currently hides. */
  let selectedIds: ReadonlySet<string> = $state.raw(new Set());
  const selected = $derived(matching.filter(({ id }) => selectedIds.has(id)));

  function select(some: readonly AlertEntry[], isSelected: boolean) {
    const ids = new Set(some.map(({ id }) => id));
    const others = [...selectedIds].filter((id) => !ids.has(id));
    selectedIds = new Set(isSelected ? [...others, ...ids] : others);
  }

  export function selectAll() {
    select(matching, true);
  }

  /**
   * Opens the dialog that acknowledges or silences `some`. Without `some`, it acts on all matching
   * alerts, including those that are too old to be listed.
   */
  export async function act(kind: AlertAction['kind'], some?: readonly AlertEntry[]) {
    let wanted: readonly AlertEntry[] = [];
    const isRead = await form.run(async () => {
      const { host, resource, kind: type } = route.query;
      const all =
        some ??
        (selectedAlerts.isComplete
          ? matching
          : (await readAllActive({ host, resource, kind: type })).filter(matches));
      // Skip acknowledged alerts: a second acknowledgement would replace the name and the note.
      wanted = all.filter((alert) => kind === 'silence' || !alert.acknowledged);
      if (wanted.length === 0) throw validationError([], messages.SELECTION.nothingLeft);
    });
    if (isRead && (await openDialog(ActionDialog, { action: { kind, alerts: wanted } }))) {
      selectedIds = new Set();
    }
  }

  export const hasRows = () => shown.length > 0;

  export function file(): CsvFile {
    const { host, kind, resource } = route.query;
    const requests = [['alerts', { host, kind, resource, limit: MAX_ALERTS }]] as const;
    return { name: 'alerts', requests, rows: shown.map(({ id }) => id) };
  }

  function showAll() {
    route.change({ q: undefined, host: undefined, kind: undefined, resource: undefined });
  }
</script>

{#if isFilterable}
  <FilterBar
    listed={messages.listed(
      matching.length,
      Math.max(alerts.total, selectedAlerts.active.length),
      open,
    )}
  >
    <span class="not-on-phone"><OrderNote isFrozen={orderFreeze.isFrozen} /></span>
    <AlertFilters alerts={alerts.active} />
  </FilterBar>
{/if}
{#if !selectedAlerts.isComplete && !selectedAlerts.isLoading}
  <p class="soft">
    {messages.onlyNewest((selectedAlerts.problem ? alerts : selectedAlerts).active.length)}
    {selectedAlerts.problem && failure(selectedAlerts.problem)}
  </p>
{/if}
<FormProblem {form} />

{#if shown.length > 0}
  <AlertGrid
    {shown}
    {orderFreeze}
    {isOver}
    selected={visitor.may('operator') ? selectedIds : undefined}
    {select}
  />
{:else if alerts.total === 0}
  <EmptyState {...messages.NO_ALERTS[connection.alerting.state]}>
    <ManualLink href={manualLink('alerts')} topic="alerts" />
  </EmptyState>
{:else if selectedAlerts.isLoading}
  <EmptyState {...messages.EMPTY.notLoaded} quiet />
{:else}
  <EmptyState
    {...selectedAlerts.isComplete ? messages.EMPTY.noMatch : messages.EMPTY.noListedMatch}
  >
    <button type="button" onclick={showAll}>{messages.FILTERS.clear}</button>
  </EmptyState>
{/if}

{#if selected.length > 0}
  <div class="card cluster screen-only">
    <b class="not-on-phone" role="status">{messages.SELECTION.count(selected.length)}</b>
    {#each ['acknowledge', 'silence'] as const as kind (kind)}
      <button type="button" class="small" onclick={() => act(kind, selected)}>
        {messages.SELECTION.act(kind, selected.length)}
      </button>
    {/each}
    <button
      type="button"
      class="quiet small"
      aria-label={messages.SELECTION.clear}
      title={messages.SELECTION.clear}
      onclick={() => (selectedIds = new Set())}
    >
      <Icon name="close" />
    </button>
  </div>
{/if}
{#if isShort && connection.history?.state !== 'off'}<RecentAlerts />{/if}

<style>
  div {
    position: sticky;
    bottom: calc(var(--bottom-bar, 0px) + var(--gap));
    justify-self: center;
    box-shadow: var(--shadow);
  }
</style>
