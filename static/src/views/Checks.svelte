<!--
  This view lists all checks and jobs by group, with problems first, and acts on one or several of
  them. The state filter, the search and the period are stored in the URL.
-->
<script lang="ts">
  import { SvelteSet } from 'svelte/reactivity';
  import AddCheck from '../components/checks/AddCheck.svelte';
  import CheckTable from '../components/checks/CheckTable.svelte';
  import DownloadDialog from '../components/checks/DownloadDialog.svelte';
  import SelectedChecks from '../components/checks/SelectedChecks.svelte';
  import HistoryNotice from '../components/HistoryNotice.svelte';
  import AddJob from '../components/jobs/AddJob.svelte';
  import OrderNote from '../components/OrderNote.svelte';
  import PartNotice from '../components/settings/PartNotice.svelte';
  import { ensureAdmin } from '../components/settings/first-admin';
  import {
    ATTENTION,
    CHECK_STATES,
    found,
    lastKnown,
    needsAttention,
    STATE_TONES,
    stateOf,
    UNGROUPED,
    worstFirst,
    type CheckState,
  } from '../lib/checks/checks';
  import {
    checksVersion,
    detailsOf,
    isQuiet,
    LiveLoader,
    RESULTS_EVERY_MS,
  } from '../lib/checks/live-loader.svelte';
  import { hubChecks, unreported } from '../lib/checks/saving';
  import { PERIODS } from '../lib/checks/uptime';
  import type { Check, Checks } from '../lib/generated';
  import { hubJobs } from '../lib/jobs/saving';
  import { connection } from '../lib/live/connection.svelte';
  import { manualLink } from '../lib/manual/link';
  import { LOADING, NO_SERVER } from '../lib/messages/app';
  import { SELECTION } from '../lib/messages/check-form';
  import * as messages from '../lib/messages/checks';
  import * as uptimeMessages from '../lib/messages/uptime';
  import { openDialog } from '../lib/open-dialog';
  import { FreezableList, OrderFreeze } from '../lib/order-freeze.svelte';
  import { route } from '../lib/route.svelte';
  import { PARTS } from '../lib/settings/part.svelte';
  import { focusNewView } from '../lib/view-focus';
  import { visitor } from '../lib/visitor.svelte';
  import EmptyState from '../ui/EmptyState.svelte';
  import Menu from '../ui/Menu.svelte';
  import SearchField from '../ui/SearchField.svelte';
  import StateFilters from '../ui/StateFilters.svelte';

  const ROWS_AT_A_TIME = 50;
  const RESULTS = 30;

  const part = PARTS.checks;
  let shownCount = $state(ROWS_AT_A_TIME);
  let heading: HTMLElement | undefined = $state();
  let field: { focus: () => void } | undefined = $state();

  const wanted = $derived(CHECK_STATES.find((one) => one === route.query.state));
  const text = $derived(route.query.find ?? '');
  const hasHistory = $derived(connection.history?.state !== 'off');
  /**
   * The period whose uptime bars are shown. Without one, the rows show their latest results and the
   * uptime of the last day.
   */
  const barsPeriod = $derived(PERIODS.find((one) => hasHistory && one === route.query.period));
  const period = $derived(hasHistory ? (barsPeriod ?? '24h') : undefined);

  const isAdmin = $derived(visitor.may('admin'));
  const canBeAdmin = $derived(isAdmin || visitor.lacksAdmin);
  const mayAdd = $derived(canBeAdmin && part.state?.is_present && !part.isLocked);

  /** A hub without a checker, or with locked settings, is no problem unless it has checks to run. */
  const hasNotice = $derived(
    Boolean(part.state?.mistake) ||
      Boolean(part.state?.warnings?.length) ||
      (part.state?.is_present === false && hubChecks(part).length > 0),
  );

  const states = new LiveLoader<Checks>(() => 'checks', checksVersion);
  const isLive = $derived(connection.isLive && states.problem === undefined);
  /** The hub's own checks and jobs. Of two with one name, the dashboard's counts. */
  const defined = $derived(
    new Map(
      (isAdmin ? [...hubChecks(part), ...hubJobs()] : [])
        .sort((a, b) => Number(a.source === 'page') - Number(b.source === 'page'))
        .map((one) => [one.name, one]),
    ),
  );
  const sorted = $derived.by(() => {
    const reported = states.response?.checks;
    const known = new Set(reported?.map(({ name }) => name));
    const others = [...defined.values()].filter(({ name }) => !known.has(name));
    return reported ? worstFirst([...reported, ...others.map(unreported)]) : [];
  });
  const all = $derived(isLive ? sorted : sorted.map(lastKnown));
  const inState = (state: CheckState) => all.filter((check) => stateOf(check) === state);
  const matching = $derived(
    found(all, text).filter((check) => wanted === undefined || stateOf(check) === wanted),
  );

  const orderFreeze = new OrderFreeze();
  const order = new FreezableList<Check>(({ name }) => name);
  const byName = $derived(new Map(all.map((check) => [check.name, check])));
  /**
   * While the order is frozen, a row stays even if it no longer matches, but shows current data.
   */
  const listed = $derived(
    order
      .next(matching, [wanted, text].join(), orderFreeze.isFrozen)
      .flatMap(({ name }) => byName.get(name) ?? []),
  );
  const names = $derived(listed.slice(0, shownCount).map(({ name }) => name));

  /** The checks listed under the heading for problems. This set is frozen along with the order. */
  let needingAttention = new Set<string>();
  const groupOf = $derived.by(() => {
    if (!orderFreeze.isFrozen)
      needingAttention = new Set(sorted.filter(needsAttention).map(({ name }) => name));
    if (!sorted.some(({ group }) => group !== undefined)) return undefined;
    return ({ name, group }: Check) =>
      needingAttention.has(name) ? ATTENTION : (group ?? UNGROUPED);
  });

  const strips = detailsOf(
    () => names,
    () => (barsPeriod ? undefined : `results=${RESULTS}`),
    RESULTS_EVERY_MS,
  );
  const uptimes = detailsOf(
    () => names,
    () => period && `period=${period}`,
  );
  const rows = $derived(
    listed.slice(0, shownCount).map((check): Check => {
      const uptime = uptimes.latest?.get(check.name)?.uptime;
      const results = strips.latest?.get(check.name)?.results ?? [];
      return { ...check, results, ...(uptime && uptime.period === period && { uptime }) };
    }),
  );

  $effect(() => {
    connection.subscribe({ rows: [], detail: [] });
    // Load again after the first admin is created, who sees more of the settings.
    if (isAdmin || visitor.lacksAdmin) for (const one of [part, PARTS.rules]) void one.load();
  });

  const ticked = new SvelteSet<string>();
  /** A check that a filter hides is not acted on, even if it was ticked before. */
  const selected = $derived(listed.filter(({ name }) => ticked.has(name)));

  /** The checks that a heading's checkbox selects: also those of its group that need attention. */
  const under = (title: string) =>
    listed.filter((check) => check.group === title || groupOf?.(check) === title);

  const focusHeading = () => heading?.focus({ preventScroll: true });

  function clearSelection() {
    ticked.clear();
    focusHeading();
  }

  const openDownload = () =>
    openDialog(DownloadDialog, { names: listed.map(({ name }) => name), shownCount, period });

  const openImport = async () =>
    (await ensureAdmin()) &&
    openDialog((await import('../components/checks/ImportDialog.svelte')).default, {});

  function added(check: string) {
    route.go({ check });
  }

  function showAll() {
    route.change({ state: undefined, find: undefined });
    field?.focus();
  }
</script>

{#snippet importButton()}
  <button type="button" onclick={openImport}>{messages.ALL.import}</button>
{/snippet}

<div class="stack">
  <div class="cluster">
    <h2
      class="view"
      tabindex="-1"
      bind:this={heading}
      {@attach (shown: HTMLElement) => void focusNewView(shown)}
    >
      {messages.ALL.heading}
    </h2>
    <span class="not-on-phone"><OrderNote isFrozen={orderFreeze.isFrozen} /></span>
    {#if all.length > 0}
      <div class="cluster end">
        {#if canBeAdmin}<AddCheck {added} /><AddJob {added} />{/if}
        <Menu label={messages.ALL.moreActions}>
          {#if visitor.may('operator')}
            <button
              type="button"
              onclick={() => {
                for (const { name } of listed) ticked.add(name);
              }}
            >
              {SELECTION.selectAll}
            </button>
          {/if}
          {#if mayAdd}{@render importButton()}{/if}
          <button type="button" onclick={openDownload}>{messages.ALL.download}…</button>
        </Menu>
      </div>
    {/if}
  </div>

  {#if all.length > 0}
    <div class="cluster" role="search">
      <SearchField
        label={messages.ALL.search}
        value={text}
        bind:this={field}
        oninput={({ currentTarget }) => {
          route.change({ find: currentTarget.value }, 'replace');
        }}
      />
      {#if hasHistory}
        <select
          aria-label={messages.ALL.period}
          value={barsPeriod ?? ''}
          onchange={({ currentTarget }) => {
            route.change({ period: currentTarget.value });
          }}
        >
          <option value="">{messages.HEADINGS.results}</option>
          {#each PERIODS as one (one)}<option value={one}>
              {uptimeMessages.lastPeriod(one)}
            </option>{/each}
        </select>
      {/if}
      <StateFilters
        total={all.length}
        states={CHECK_STATES}
        countOf={(state: CheckState) => inState(state).length}
        isQuiet={(state: CheckState) =>
          state === 'down' && inState(state).every(({ name }) => isQuiet(name))}
        names={messages.VOTE_NAMES}
        tones={STATE_TONES}
        chosen={[wanted]}
        toggle={(state: CheckState | undefined) => {
          route.change({ state: state === wanted ? undefined : state });
        }}
        {isLive}
      />
      <p class="unseen" role="status">{messages.ALL.listed(rows.length, listed.length)}</p>
    </div>
  {/if}

  {#if isAdmin && hasNotice}<PartNotice {part} />{/if}
  {#if states.problem}
    <HistoryNotice message={messages.failed(states.problem.serverMessage)} />
  {:else if all.length > 0 && !isLive}
    <HistoryNotice message={messages.NOT_LIVE} />
  {:else if strips.problem}
    <HistoryNotice message={messages.failed(strips.problem.serverMessage)} />
  {:else if uptimes.problem}
    <HistoryNotice message={uptimeMessages.failed(uptimes.problem.serverMessage)} />
  {/if}

  {#if states.response === undefined}
    {#if connection.hasNoServer}
      <EmptyState heading={NO_SERVER.heading} text={messages.NO_SERVER} />
    {:else if !states.problem}
      <EmptyState {...LOADING} quiet />
    {/if}
  {:else if all.length === 0}
    {#if !canBeAdmin || part.state !== undefined || part.problem}
      <EmptyState
        heading={messages.NO_CHECKS.heading}
        {...mayAdd ? { text: messages.NO_CHECKS.text } : messages.BY_FILE}
      >
        {#if mayAdd}<AddCheck {added} />{/if}
        {#if canBeAdmin}<AddJob {added} />{/if}
        {#if mayAdd}{@render importButton()}{/if}
        <a href={manualLink('checks')}>{messages.NO_CHECKS.manual}</a>
      </EmptyState>
    {/if}
  {:else if rows.length === 0}
    <EmptyState heading={messages.NO_MATCH.heading} text="">
      <button type="button" onclick={showAll}>{messages.NO_MATCH.action}</button>
    </EmptyState>
  {:else}
    <div
      class="card"
      data-outdated={!isLive || strips.problem !== undefined}
      {@attach orderFreeze.byPointer}
      {@attach orderFreeze.byKeyboard}
    >
      <CheckTable
        checks={rows}
        {groupOf}
        {period}
        slots={barsPeriod ? undefined : RESULTS}
        {defined}
        ticked={visitor.may('operator') ? ticked : undefined}
        {under}
        removed={focusHeading}
      />
    </div>
    <SelectedChecks {selected} {all} {defined} clear={clearSelection} />
  {/if}
  <div class="cluster">
    {#if rows.length < listed.length}
      <button type="button" onclick={() => (shownCount += ROWS_AT_A_TIME)}>
        {messages.ALL.more}
      </button>
      <span class="soft">{messages.ALL.listed(rows.length, listed.length)}</span>
    {/if}
  </div>
</div>
