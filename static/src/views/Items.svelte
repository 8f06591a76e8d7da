<!--
  This view lists the containers, services or drives of all hosts. The kind, the filters and the
  sort order are stored in the URL.
-->
<script lang="ts">
  import CsvButton from '../components/CsvButton.svelte';
  import HistoryNotice from '../components/HistoryNotice.svelte';
  import ItemTable from '../components/lists/ItemTable.svelte';
  import ItemText from '../components/lists/ItemText.svelte';
  import { CHECK } from '../lib/alerts/kinds';
  import { clock } from '../lib/clock.svelte';
  import { hostTitle } from '../lib/fleet/display-names.svelte';
  import { fleet } from '../lib/fleet/fleet.svelte';
  import type { ItemState, KindCounts } from '../lib/generated';
  import { loadItems } from '../lib/lists/fleet-items.svelte';
  import { fleetKinds, titleOf } from '../lib/lists/kinds';
  import * as table from '../lib/lists/rows';
  import {
    isItemState,
    ITEM_STATES,
    MAX_IN_FILE,
    shownState,
    STATE_TONES,
  } from '../lib/lists/states';
  import { connection } from '../lib/live/connection.svelte';
  import { LOADING, NO_SERVER } from '../lib/messages/app';
  import { CSV } from '../lib/messages/common';
  import * as messages from '../lib/messages/lists';
  import { link, route } from '../lib/route.svelte';
  import { focusNewView } from '../lib/view-focus';
  import EmptyState from '../ui/EmptyState.svelte';
  import Menu from '../ui/Menu.svelte';
  import SearchField from '../ui/SearchField.svelte';
  import type { Sort } from '../ui/sort';
  import StateFilters from '../ui/StateFilters.svelte';
  import Tabs from '../ui/Tabs.svelte';

  const { FLEET, PANEL } = messages;

  const ROWS_AT_A_TIME = 200;

  /** More rows would make the dashboard slow. The user can narrow the list with the filters. */
  const MAX_ROWS = 2_000;

  /** The polling interval for values. The server announces only changes of state. */
  const VALUES_MS = 10_000;

  /**
   * This kind has its own title and empty state, because the navigation links to it even before any
   * host has a container.
   */
  const CONTAINER = 'container';

  let limit = $state(ROWS_AT_A_TIME);
  let showsAllColumns = $state(false);
  let field: { focus: () => void } | undefined = $state();

  const { kind, find: text, group } = $derived(route.query);
  const wanted = $derived(isItemState(route.query.state) ? route.query.state : undefined);
  const chosen = $derived(table.readSort(route.query));
  const nowMs = $derived(Math.floor(clock.serverNowMs / 1_000) * 1_000);

  // The tabs come from a separate request, so that they do not change with the search.
  const everything = loadItems(() => ({ state: 'failed', limit: 0 }));
  const kinds = $derived(everything.response?.kinds ?? []);
  const kindsWithTabs = $derived(fleetKinds(kinds));
  const described = $derived(kinds.find((one) => one.kind === kind));
  const title = $derived.by(() => {
    if (kind === undefined) return FLEET.everything;
    return titleOf(described ?? { kind: kind === CONTAINER ? FLEET.containers : kind });
  });

  /**
   * Returns the kinds to request, or `undefined` for all. Kinds without a tab, such as pending
   * reboots, are included only in a text search or a filter for problems.
   */
  const kindsFor = (state: string | undefined) =>
    kind ??
    ((state ?? 'ok') === 'ok' && !text ? kindsWithTabs.map((one) => one.kind).join() : undefined);

  const query = $derived({
    ...{ kind: kindsFor(wanted), state: wanted, text, group },
    ...{ sort: chosen?.by, order: chosen && table.ORDERS[chosen.direction] },
  });
  const items = loadItems(
    () => (query.kind === '' ? undefined : { ...query, limit }),
    () => Math.floor(nowMs / VALUES_MS),
  );
  const problem = $derived(items.problem ?? everything.problem);
  const isLive = $derived(connection.isLive && problem === undefined);
  /**
   * The previous rows stay while those of a new tab or search are loading, but not if that fails.
   */
  const loaded = $derived(items.problem ? items.response : items.latest);
  const response = $derived(query.kind === '' ? undefined : loaded);

  const rows = $derived(
    (response?.items ?? []).map((item) => {
      const index = fleet.indexOf(item.host);
      const isFresh =
        isLive && index !== undefined && fleet.store.freshness(index, nowMs) === 'fresh';
      return isFresh || !item.state ? item : { ...item, state: shownState(item.state, false) };
    }),
  );
  const filled = $derived(table.filledColumns(described?.columns ?? [], response?.items ?? []));
  const main = $derived(table.mainColumns(filled));
  const shared = $derived(table.commonFacts(response?.items ?? []));
  const fact = $derived(group ?? described?.group_by);
  const unknownLists = $derived(sum('unknown_lists', query.kind));
  const omitted = $derived(sum('omitted', query.kind));
  const total = $derived(
    [...ITEM_STATES, 'none' as const].reduce((all, one) => all + sum(one, kindsFor(undefined)), 0),
  );
  const isFiltered = $derived((wanted ?? text) !== undefined);

  const tabs = $derived([
    ...kindsWithTabs.map((one) => {
      const state = ITEM_STATES.find((each) => each !== 'ok' && one[each] > 0);
      return {
        text: titleOf(one),
        href: link('items', { kind: one.kind }),
        isCurrent: one.kind === kind,
        mark: state && {
          tone: STATE_TONES[state],
          meaning: messages.STATE_NAMES[state],
          count: one[state],
        },
      };
    }),
    { text: FLEET.all, href: link('items'), isCurrent: kind === undefined },
  ]);

  $effect(() => {
    connection.subscribe({ rows: [], detail: [] });
  });

  function sum(count: keyof KindCounts, names: string | undefined): number {
    const counted = response?.kinds.filter((one) => names?.split(',').includes(one.kind) ?? true);
    return (counted ?? []).reduce((all, one) => all + Number(one[count]), 0);
  }

  function groupOf({ facts }: table.ItemRow): string {
    const name = facts[group ?? ''];
    const { total = 0, hosts = 0 } = response?.groups.find((one) => one.name === name) ?? {};
    return `${FLEET.group(group ?? '', name)} · ${FLEET.listed(total, total, hosts)}`;
  }

  function kindTitle(row: { kind: string }): string {
    return titleOf(kinds.find((one) => one.kind === row.kind) ?? row);
  }

  function mainValues(row: table.ItemRow): table.ItemRow['values'] {
    const columns = table.mainColumns(kinds.find((one) => one.kind === row.kind)?.columns ?? []);
    return Object.fromEntries(
      Object.entries(row.values).filter(([name]) => columns.some((one) => one.name === name)),
    );
  }

  function hrefOf(row: table.ItemRow): string {
    const { host, name } = row;
    if (row.kind === CHECK) return link({ check: name }, { place: host });
    return link({ host }, { tab: 'lists', item: `${row.kind}:${name}` });
  }

  function sorted({ by, direction }: Sort) {
    route.change({ sort: by, order: table.ORDERS[direction] }, 'replace');
  }

  function clearFilters() {
    route.change({ state: undefined, find: undefined });
    field?.focus();
  }
</script>

<div class="stack">
  <div class="cluster">
    <h2 class="view" {@attach (heading: HTMLElement) => void focusNewView(heading)}>{title}</h2>
    <span class="soft" role="status">
      {response?.total
        ? FLEET.listed(response.items.length, response.total, response.hosts.length)
        : ''}
    </span>
    <span class="not-on-phone"><ItemText facts={shared} without={[fact]} /></span>
    {#if response?.total}
      <span class="end">
        <Menu label={PANEL.options(title)}>
          {#if fact !== undefined}
            <button
              type="button"
              aria-pressed={group !== undefined}
              onclick={() => {
                route.change({ group: group === undefined ? fact : undefined });
              }}
            >
              {FLEET.groupBy(fact)}
            </button>
          {/if}
          {#if main.length < filled.length}
            <button type="button" onclick={() => (showsAllColumns = !showsAllColumns)}>
              {showsAllColumns ? PANEL.mainColumns : PANEL.allColumns}
            </button>
          {/if}
          <CsvButton
            what={title}
            text={CSV.label(title)}
            file={() => ({
              name: title,
              requests: [['items', { ...query, limit: MAX_IN_FILE }]],
            })}
          />
        </Menu>
      </span>
    {/if}
  </div>
  {#if kindsWithTabs.some((one) => one.kind !== kind)}<Tabs label={FLEET.tabs} {tabs} />{/if}

  {#if Boolean(response?.total) || isFiltered}
    <div class="cluster" role="search">
      <SearchField
        label={PANEL.search(title)}
        title={PANEL.searchHint}
        value={text ?? ''}
        bind:this={field}
        oninput={({ currentTarget }) => {
          route.change({ find: currentTarget.value }, 'replace');
        }}
      />
      <StateFilters
        {total}
        states={ITEM_STATES}
        countOf={(state: ItemState) => sum(state, kindsFor(state))}
        names={messages.STATE_NAMES}
        tones={STATE_TONES}
        chosen={[wanted]}
        toggle={(state: ItemState | undefined) => {
          route.change({ state: state === wanted ? undefined : state });
        }}
        {isLive}
      />
    </div>
  {/if}

  {#if problem}
    <HistoryNotice message={FLEET.failed(problem.serverMessage)} />
  {:else if response && !isLive}
    <HistoryNotice message={FLEET.old} />
  {/if}
  {#if omitted > 0}<HistoryNotice message={PANEL.notListed(omitted)} />{/if}
  {#if response && unknownLists > 0}
    <details class="callout">
      <summary>{FLEET.unknownLists(unknownLists)}</summary>
      {#each response.unknown_lists as list (`${list.host} ${list.kind}`)}
        <p>
          <a href={link({ host: list.host }, { kind: list.kind, tab: 'lists' })}>
            <bdi>{hostTitle(list.host)}</bdi>, {kindTitle(list)}
          </a>:
          {messages.UNKNOWN_REASONS[list.reason]}
          {#if list.error}{messages.HOST_SAYS} <q>{list.error}</q>{/if}
        </p>
      {/each}
    </details>
  {/if}

  {#if response?.items.length}
    <div class="card">
      <ItemTable
        caption={title}
        {rows}
        numbers={showsAllColumns ? filled : main}
        fact={group === undefined ? fact : undefined}
        without={[...Object.keys(shared), group ?? '']}
        hasHosts
        kindTitle={described ? undefined : kindTitle}
        summary={described ? undefined : mainValues}
        group={group !== undefined && response.groups.length > 0 ? groupOf : undefined}
        {nowMs}
        href={hrefOf}
        sort={chosen ?? table.WORST_FIRST}
        {sorted}
      />
    </div>
    {#if response.items.length < Math.min(response.total, MAX_ROWS)}
      <p><button type="button" onclick={() => (limit += ROWS_AT_A_TIME)}>{FLEET.more}</button></p>
    {/if}
  {:else if everything.isLoading || items.isLoading}
    <EmptyState {...connection.hasNoServer ? NO_SERVER : { ...LOADING, quiet: true }} />
  {:else if isFiltered && !problem}
    <EmptyState heading={messages.NO_MATCH.heading} text={messages.NO_MATCH.text}>
      <button type="button" class="primary" onclick={clearFilters}>
        {messages.NO_MATCH.action}
      </button>
    </EmptyState>
  {:else if kind === CONTAINER && !problem}
    <EmptyState heading={messages.NO_CONTAINERS.heading} text={messages.NO_CONTAINERS.text}>
      <a class="button" href={link({ page: 'containers' })}>{messages.NO_CONTAINERS.manual}</a>
    </EmptyState>
  {:else if !problem}
    <EmptyState {...messages.NO_ITEMS} />
  {/if}
</div>
