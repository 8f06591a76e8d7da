<!--
  This is the dashboard's general table, with optional sorting, groups and detail rows. With
  `hasCards`, a narrow screen shows each row as a card in which every value has a label.
-->
<script lang="ts" module>
  export interface Column<Row> {
    /** Identifies the column in calls of `cell` and `sortBy`. */
    readonly id: string;
    readonly heading: string;
    /**
     * Selects the cell's style. `name` is the row header, and takes the remaining width. `number`
     * is aligned to the right. On a card, `state` has no label and `wide` takes a whole line.
     * `control` is a checkbox in the first column or a menu in the last, and hides its heading.
     */
    readonly kind?: 'name' | 'state' | 'number' | 'wide' | 'control';
    /** Returns a cell's text. If this is absent, the snippet `cell` renders the cell. */
    readonly text?: (row: Row) => string;
    readonly isSortable?: boolean;
  }
</script>

<script lang="ts" generics="Row">
  import type { Snippet } from 'svelte';
  import type { HTMLAttributes } from 'svelte/elements';
  import { SORT } from '../lib/messages/table';
  import Icon from './Icon.svelte';
  import type { Sort } from './sort';

  interface Props {
    /** The table's name for screen readers. */
    caption: string;
    columns: readonly Column<Row>[];
    rows: readonly Row[];
    /** Returns a row's key. The default is its position. */
    key?: (row: Row) => unknown;
    cell?: Snippet<[row: Row, column: string]>;
    attributes?: (row: Row) => HTMLAttributes<HTMLTableRowElement>;
    /** Rendered across all columns below each row for which `isOpen` is true. */
    details?: Snippet<[row: Row]>;
    isOpen?: (row: Row) => boolean;
    /** Returns a row's group. A heading is inserted wherever the group changes. */
    groupOf?: ((row: Row) => string) | undefined;
    groupHeading?: Snippet<[group: string]>;
    /** Whether a row's card has only two lines on a phone. It then hides the class `minor`. */
    isBrief?: (row: Row) => boolean;
    sort?: Sort | undefined;
    sortBy?: (column: string) => void;
    hasCards?: boolean;
    /** Uses small text and no borders, as suits a chart's legend. */
    isCompact?: boolean;
  }
  const {
    caption,
    columns,
    rows,
    key,
    cell,
    attributes,
    details,
    isOpen,
    groupOf,
    groupHeading,
    isBrief,
    sort,
    sortBy,
    hasCards = false,
    isCompact = false,
  }: Props = $props();
</script>

<table class={{ cards: hasCards, compact: isCompact }}>
  <caption class="unseen">{caption}</caption>
  <thead>
    <tr data-sort-label={SORT.label}>
      {#each columns as { id, heading, kind, isSortable } (id)}
        {const direction = $derived(sort?.by === id ? sort.direction : undefined)}
        <th scope="col" class={kind} data-column={id} aria-sort={direction}>
          {#if isSortable}
            <button type="button" class="bare" onclick={() => sortBy?.(id)}>
              {heading}
              {#if direction}<Icon name={direction === 'ascending' ? 'up' : 'down'} />{/if}
            </button>
          {:else}
            <span class={{ unseen: kind === 'control' }}>{heading}</span>
          {/if}
        </th>
      {/each}
    </tr>
  </thead>
  <tbody>
    {#each rows as row, position (key ? key(row) : position)}
      {#if groupOf && (position === 0 || groupOf(row) !== groupOf(rows[position - 1] ?? row))}
        <tr class="group">
          <th colspan={columns.length}>
            {#if groupHeading}{@render groupHeading(groupOf(row))}{:else}<bdi>
                {groupOf(row)}
              </bdi>{/if}
          </th>
        </tr>
      {/if}
      <tr {...attributes?.(row)} data-brief={isBrief?.(row) ? '' : undefined}>
        {#each columns as { id, heading, kind, text } (id)}
          <svelte:element
            this={kind === 'name' ? 'th' : 'td'}
            scope={kind === 'name' ? 'row' : undefined}
            class={kind}
            data-column={id}
            data-label={kind === 'number' || kind === undefined ? heading : undefined}
          >
            {#if text}{text(row)}{:else}{@render cell?.(row, id)}{/if}
          </svelte:element>
        {/each}
      </tr>
      {#if details && isOpen?.(row)}
        <tr class="details"><td colspan={columns.length}>{@render details(row)}</td></tr>
      {/if}
    {/each}
  </tbody>
</table>

<style>
  table {
    position: relative;
    width: 100%;
    border-collapse: collapse;
  }

  tr {
    break-inside: avoid;
  }

  tbody tr:not(.details) {
    border-top: 1px solid var(--line);
  }

  th,
  td {
    padding: 0.4rem var(--gap-small);
    font-weight: 400;
    text-align: left;
    white-space: nowrap;

    &:first-child {
      padding-left: 0;
    }

    &:last-child {
      padding-right: 0;
    }
  }

  thead th {
    font-size: var(--text-small);
    color: var(--ink-soft);
  }

  thead [aria-sort] {
    color: var(--ink);
  }

  .name,
  .details td {
    width: 99%;
    white-space: normal;
    overflow-wrap: anywhere;
  }

  /* A table full of underlined, coloured names would be restless. */
  tbody tr:not(.details) :global(a:not(:hover, .button)) {
    color: inherit;
    text-decoration: none;
  }

  .name :global(a) {
    font-weight: 600;
  }

  .group th {
    padding-top: var(--gap);
    font-size: var(--text-small);
    font-weight: 650;
    color: var(--ink-soft);
    white-space: normal;
    overflow-wrap: anywhere;
  }

  .number {
    text-align: right;
  }

  .compact {
    font-size: var(--text-small);

    tbody tr:not(.details) {
      border: 0;
    }

    :is(th, td) {
      padding-block: 0.1rem;
    }
  }

  @media screen and (width <= 60rem) {
    .cards,
    .cards :is(thead, tbody) {
      display: block;
    }

    /* All cards have the same grid, so that their values line up. */
    .cards {
      tr {
        display: grid;
        grid-auto-flow: dense;
        grid-template-columns: repeat(auto-fill, minmax(5.2rem, 1fr));
        gap: 0.3rem var(--gap-small);
        padding-block: 0.6rem;
      }

      thead tr {
        display: flex;
        gap: var(--gap);
        overflow-x: auto;
        align-items: center;
        padding-top: 0;
      }

      thead tr::before {
        content: attr(data-sort-label);
        font-size: var(--text-small);
        font-weight: 600;
        white-space: nowrap;
      }

      thead th {
        flex: none;
      }

      :is(th, td) {
        width: auto;
        min-width: 0;
        padding: 0;
        white-space: normal;
        overflow-wrap: anywhere;
      }

      /* On a card each value has its own label, so keep only the headings that sort. */
      thead :is(tr, th):not(:has(button)) {
        display: none;
      }

      thead:not(:has(button)) + tbody tr:first-child {
        border: 0;
      }

      tbody :is(.name, .wide, [colspan]) {
        grid-column: 1 / -1;
      }

      /* A state before the name shares its line, at the right. */
      tbody :is(.state:first-child, .control + .state) {
        grid-area: 1 / -3 / 2 / -1;
        justify-self: end;
      }

      /* Controls stand in the margins of their card. */
      tbody tr:has(.control) {
        position: relative;
        padding-inline: 1.9rem 2.2rem;
      }

      .control {
        position: absolute;
        inset: 0.3rem -0.5rem auto auto;
      }

      .control:first-child {
        inset: 0.35rem auto auto 0;
      }

      tbody .state:not(:first-child, .control + *) {
        grid-column: span 2;
      }

      tbody .state + .name {
        grid-row: 1;
      }

      tbody .state + .name::before {
        float: right;
        width: 6.5rem;
        height: 1.2rem;
        content: '';
      }

      .number {
        text-align: left;
      }

      :global(td[data-label]) {
        font-size: var(--text-small);
      }

      :global([data-label]:not(:empty)::before) {
        display: block;
        content: attr(data-label);
        color: var(--ink-soft);
      }
    }
  }

  /* The name and the state are on the first line, and the values share the second. */
  @media screen and (width <= 40rem) {
    .cards tr.group {
      padding-block: 0.2rem;

      th {
        padding-top: 0.2rem;
      }
    }

    .cards tbody tr[data-brief] {
      display: flex;
      flex-wrap: wrap;
      gap: 0 var(--gap-small);
      align-items: center;
      padding-block: 0.25rem;

      .name {
        flex: 1 1 60%;
        order: -2;

        &::before {
          display: none;
        }
      }

      .state {
        order: -1;
      }

      :global(:is(.minor, [data-label]:empty)) {
        display: none;
      }

      :global([data-label]::before) {
        display: inline;
        margin-right: 0.25em;
      }
    }
  }
</style>
