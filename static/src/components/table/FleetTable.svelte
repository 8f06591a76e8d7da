<!--
  This component lists the hosts as a table, or as cards on a phone. It renders only the visible
  rows, so a row cannot hold the focus. The focus stays on the whole list, which handles the keys.
-->
<script lang="ts">
  import { selection } from '../../lib/filter/selection.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { togglePicked } from '../../lib/fleet/picked';
  import { MAX_LOOK_ROWS } from '../../lib/generated/constants';
  import { step } from '../../lib/keyboard';
  import { loadUnalertedProblems } from '../../lib/lists/fleet-items.svelte';
  import { connection } from '../../lib/live/connection.svelte';
  import * as messages from '../../lib/messages/table';
  import { route } from '../../lib/route.svelte';
  import { restoreScrollPosition } from '../../lib/scroll-restoration.svelte';
  import {
    CARD_REM,
    cardMetrics,
    GAP_REM,
    METRICS_PER_LINE,
    layOutTable,
    LINE_REM,
  } from '../../lib/table/layout';
  import { LiveRows } from '../../lib/table/live-rows';
  import { table } from '../../lib/table/table.svelte';
  import { remPx, textWidth } from '../../lib/text-size.svelte';
  import LongList from '../LongList.svelte';
  import HostRow from './HostRow.svelte';
  import SortHeading from './SortHeading.svelte';

  interface Props {
    /** The store indices of the hosts to list, in display order. */
    hosts: Uint32Array;
    /** The hosts that are picked for a comparison. */
    picked: readonly string[];
  }
  const { hosts, picked }: Props = $props();

  /** The horizontal padding of a row, both sides together. */
  const PADDING_REM = 2.2;

  /**
   * The height of the bar of picked hosts, which covers the bottom of the list. The navigation bar
   * on a phone has about the same height.
   */
  const BAR_REM = 4;

  /** A row's menu handles its own keys and clicks. */
  const MENU = '[data-cell=menu]';

  const { orderFreeze } = table;
  const id = $props.id();
  const rows = new LiveRows(fleet);
  let grid: HTMLElement;
  let list: { scrollTo: (line: number, align?: 'center') => void };

  let width = $state(0);
  let headHeight = $state(0);
  let linesInSight: readonly [number, number] = $state.raw([0, -1]);

  const { columns, isCards } = $derived(table);
  const layout = $derived(
    layOutTable(columns, selection.catalogue, width / remPx() - PADDING_REM, textWidth),
  );
  const shown = $derived(isCards ? columns.filter((column) => column !== 'labels') : layout.shown);
  const lineRem = $derived(isCards ? CARD_REM : LINE_REM);
  const headings = $derived(isCards ? cardMetrics(columns) : shown);
  const hasHeadings = $derived(!isCards || headings.length <= METRICS_PER_LINE);
  const coveredRem = $derived((picked.length > 0 ? BAR_REM : 0) + (isCards ? BAR_REM : 0));
  const selected = $derived.by(() => {
    const name = route.query.selected;
    return name === undefined ? undefined : fleet.indexOf(name);
  });
  const inSight = $derived(hosts.subarray(linesInSight[0], linesInSight[1] + 1));

  const unalerted = loadUnalertedProblems(() => inSight);

  $effect(() => rows.start());

  $effect(() => {
    // Reading `membership` reruns this when hosts come or go, since indices may then be reused.
    if (fleet.membership === 0) return;
    // Sort the indices, so that merely reordering the rows needs no new subscription.
    const subscribed = Array.from(inSight.filter((index) => fleet.store.has(index)).sort());
    connection.subscribe({ rows: subscribed.slice(0, MAX_LOOK_ROWS), detail: [] });
  });

  $effect(() => {
    table.hidden = isCards ? [] : layout.hidden;
  });

  restoreScrollPosition(
    'table',
    () => grid,
    () => {
      const position = selected === undefined ? -1 : hosts.indexOf(selected);
      if (position > 0) list.scrollTo(position, 'center');
    },
  );

  $effect(() =>
    selection.connect({
      openFirst: () => {
        open(hosts[0]);
      },
      focusFirst: () => {
        focus();
        select(0);
      },
    }),
  );

  export function focus() {
    grid.focus({ preventScroll: true });
  }

  function select(position: number) {
    const index = hosts[position];
    const name = index === undefined ? undefined : fleet.store.info(index)?.host;
    if (name === undefined) return;
    route.change({ selected: name }, 'replace');
    list.scrollTo(position);
  }

  function open(index: number | undefined) {
    const name = index === undefined ? undefined : fleet.store.info(index)?.host;
    if (name === undefined) return;
    route.change({ selected: name }, 'replace');
    route.go({ host: name });
  }

  function pick(host: string | undefined) {
    if (host === undefined) return;
    route.change({ hosts: togglePicked(picked, host), selected: host }, 'replace');
    // A click focuses an element in the row. That element is removed when the row scrolls out of
    // view, so focus the list instead.
    focus();
  }

  function onkeydown(event: KeyboardEvent) {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if ((event.target as Element).closest(MENU)) return;
    if (event.key === 'Enter' || event.key === ' ') {
      // The filter may hide the selected host.
      if (selected === undefined || !hosts.includes(selected)) return;
      event.preventDefault();
      if (event.key === 'Enter') open(selected);
      else pick(route.query.selected);
      return;
    }
    const page = Math.max(1, Math.floor(window.innerHeight / (lineRem * remPx())) - 2);
    const from = selected === undefined ? -1 : hosts.indexOf(selected);
    const position = step(event.key, { position: from, count: hosts.length, page });
    if (position === undefined) return;
    event.preventDefault();
    select(position);
  }

  /**
   * A click on a label filters by it, and a click elsewhere in a row opens the host. Clicks with a
   * modifier key are left to the browser, so that links can open in a new tab.
   */
  function onclick(event: MouseEvent) {
    if (!(event.target instanceof Element) || event.ctrlKey || event.metaKey || event.shiftKey)
      return;
    if (event.target.closest(`label, ${MENU}`) !== null) return;
    const q = event.target.getAttribute('data-filter');
    if (q !== null) {
      event.preventDefault();
      route.change({ q });
      focus();
      window.scrollTo(0, 0);
      return;
    }
    const row = event.target.closest<HTMLElement>('[data-index]');
    if (row === null || window.getSelection()?.isCollapsed === false) return;
    event.preventDefault();
    open(Number(row.dataset.index));
  }
</script>

<p class="unseen" id="{id}-keys">{messages.TABLE_KEYS}</p>
<div
  class="card screen-only"
  bind:clientWidth={width}
  style:--template={layout.template}
  style:--column-gap="{GAP_REM}rem"
>
  <div class="head" hidden={!hasHeadings} bind:clientHeight={headHeight}>
    {#each headings as column (column)}<SortHeading {column} />{/each}
  </div>

  <div
    class="body"
    role="grid"
    tabindex="0"
    aria-label={messages.TABLE_LABEL}
    aria-describedby="{id}-keys"
    aria-rowcount={hosts.length}
    aria-colcount={-1}
    aria-activedescendant={selected !== undefined && inSight.includes(selected)
      ? `${id}-${selected}`
      : undefined}
    bind:this={grid}
    {onkeydown}
    {onclick}
    onchange={({ target }) => {
      if (target instanceof HTMLInputElement) pick(target.value);
    }}
    {@attach orderFreeze.byPointer}
    {@attach orderFreeze.byKeyboard}
  >
    <LongList
      bind:this={list}
      bind:inSight={linesInSight}
      keys={Array.from(hosts)}
      {lineRem}
      coveredTop={headHeight}
      coveredBottom={coveredRem * remPx()}
    >
      {#snippet line(at: number)}
        {const index = $derived(hosts[at] ?? -1)}
        {#if fleet.store.has(index)}
          <HostRow
            {index}
            position={at}
            id="{id}-{index}"
            columns={shown}
            hasLabels={columns.includes('labels')}
            {hasHeadings}
            {picked}
            {rows}
            {unalerted}
            isSelected={index === selected}
          />
        {:else}
          <div class="removed soft" role="row">
            <span role="gridcell">{messages.HOST_REMOVED}</span>
          </div>
        {/if}
      {/snippet}
    </LongList>
  </div>
</div>

<style>
  /* Unlike `overflow: hidden`, `clip` keeps the sticky headings working. */
  .card {
    padding: 0;
    overflow: clip;
  }

  .head {
    position: sticky;
    top: 0;
    z-index: 1;
    display: grid;
    grid-template-columns: var(--template);
    column-gap: var(--column-gap);
    align-items: center;
    height: 2.35rem;
    padding-inline: var(--padding);
    background: var(--surface-raised);
    border-bottom: 1px solid var(--line);

    @media (width <= 40rem) {
      grid-template-columns: repeat(3, minmax(0, 1fr));
      column-gap: var(--gap);
      height: auto;
      padding-inline: var(--gap);
    }
  }

  /* The negative margin hides the top border of the first row. */
  .body {
    margin-top: -1px;
    outline: none;
  }

  .card:has(.body:focus-visible) {
    outline: 2px solid var(--accent);
  }

  .removed {
    height: var(--line-height);
    padding: var(--padding);
    border-top: 1px solid var(--line);
  }
</style>
