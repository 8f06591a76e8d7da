<!--
  This panel shows one list of a host, such as its containers, as a sortable and searchable table.
-->
<script lang="ts">
  import { flushSync } from 'svelte';
  import type { CsvFile } from '../../lib/csv';
  import { wordsTest } from '../../lib/filter/search-words';
  import type { AlertEntry, HostList } from '../../lib/generated';
  import { hasParts, titleOf } from '../../lib/lists/kinds';
  import { itemLink } from '../../lib/lists/links';
  import type { RemovedItem } from '../../lib/lists/removed';
  import * as table from '../../lib/lists/rows';
  import { MAX_IN_FILE } from '../../lib/lists/states';
  import { CSV } from '../../lib/messages/common';
  import { PANEL, REMOVED } from '../../lib/messages/lists';
  import { printing } from '../../lib/printing.svelte';
  import Menu from '../../ui/Menu.svelte';
  import type { Sort } from '../../ui/sort';
  import CsvButton from '../CsvButton.svelte';
  import ItemTable from './ItemTable.svelte';
  import ItemText from './ItemText.svelte';
  import ListNotices from './ListNotices.svelte';
  import RemovedItems from './RemovedItems.svelte';

  interface Props {
    host: string;
    hostList: HostList;
    /** All items that the host no longer reports. The panel picks those of its kind. */
    removed: readonly RemovedItem[];
    /** Given while `removed` may lack older items, and loads those. */
    loadAllRemoved?: (() => void) | undefined;
    alerts: readonly AlertEntry[];
    /** Whether the host's samples arrive on time. */
    isFresh: boolean;
    /** The current time by the host's clock. */
    nowMs: number;
  }
  const { host, hostList, removed, loadAllRemoved, alerts, isFresh, nowMs }: Props = $props();

  /** Rows shown before "Show all". A host may have 48 lists of 256 items, which render slowly. */
  const FIRST_ROWS = 25;

  /** The search field appears from this many items on. A shorter list does not need one. */
  const SEARCHED_FROM = 4;

  const id = $props.id();
  let sort = $state.raw(table.WORST_FIRST);
  let search = $state('');
  let showsAllRows = $state(false);
  let showsAllColumns = $state(false);
  let section: HTMLElement;

  const list = $derived(hostList.list);
  const title = $derived(titleOf(list));
  const all = $derived(table.rowsOf(host, hostList, isFresh));
  const filled = $derived(table.filledColumns(list.columns ?? [], all));
  const main = $derived(table.mainColumns(filled));
  const facts = $derived(table.commonFacts(all));
  const matching = $derived(table.ordered(table.found(all, search), sort));
  const rows = $derived(
    showsAllRows || printing.isActive ? matching : matching.slice(0, FIRST_ROWS),
  );
  const gone = $derived(removed.filter(({ kind }) => kind === list.kind));

  const file = (): CsvFile => ({
    name: `${host} ${title}`,
    // The server searches other fields than this panel does. So request all items, and keep the
    // rows whose names the panel has matched.
    requests: [['items', { host, kind: list.kind, limit: MAX_IN_FILE }]],
    rows: matching.map(({ name }) => name),
    keyColumn: 2,
  });

  function showAll() {
    showsAllRows = true;
    flushSync();
    // The button disappears, so move the focus to the first of the added rows.
    section.querySelectorAll<HTMLElement>('[data-item] a')[FIRST_ROWS]?.focus();
  }
</script>

<section class="card stack" data-list={list.kind} aria-labelledby={id} bind:this={section}>
  <div class="cluster">
    <h3 {id}>{title}</h3>
    <small role="status">{all.length > 0 ? PANEL.count(matching.length, all.length) : ''}</small>
    <span class="not-on-phone"><ItemText {facts} without={[list.group_by]} /></span>
    <span class="cluster end screen-only">
      {#if all.length + gone.length >= SEARCHED_FROM || search !== ''}
        <input
          type="search"
          size="8"
          aria-label={PANEL.search(title)}
          placeholder={PANEL.placeholder}
          title={PANEL.searchHint}
          autocomplete="off"
          spellcheck="false"
          bind:value={search}
        />
      {/if}
      {#if all.length > 0}
        <Menu label={PANEL.options(title)}>
          {#if main.length < filled.length}
            <button type="button" onclick={() => (showsAllColumns = !showsAllColumns)}>
              {showsAllColumns ? PANEL.mainColumns : PANEL.allColumns}
            </button>
          {/if}
          <CsvButton what={title} text={CSV.label(title)} {file} />
        </Menu>
      {/if}
    </span>
  </div>
  {#if !isFresh && hostList.unknown === undefined}<p class="callout">{PANEL.old}</p>{/if}
  <ListNotices {hostList} {nowMs} />
  {#if rows.length > 0}
    <ItemTable
      caption={title}
      {rows}
      numbers={showsAllColumns ? filled : main}
      fact={list.group_by}
      without={Object.keys(facts)}
      {alerts}
      {nowMs}
      href={({ kind, name }: table.ItemRow) => itemLink(kind, name)}
      {sort}
      sorted={(next: Sort) => (sort = next)}
    />
    {#if rows.length < matching.length}
      <button type="button" class="link" onclick={showAll}>{PANEL.showAll(matching.length)}</button>
    {/if}
  {:else if all.length > 0}
    <p class="soft">{PANEL.noMatch}</p>
  {:else if hostList.unknown === undefined && !list.omitted}
    <p class="soft">{PANEL.empty}</p>
  {/if}
  <RemovedItems
    heading={hasParts(list) ? REMOVED.running : REMOVED.others}
    removed={gone.filter(({ name }) => wordsTest(search)([name]))}
    loadAll={loadAllRemoved}
    isOpen={search !== ''}
  />
</section>
