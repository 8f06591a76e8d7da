<!-- A table. With `hasCards`, a phone shows each row as a card whose values have their own labels. -->
<script lang="ts" module>
  export interface Column<Row> {
    /** Passed to `cell` and `sortBy`. */
    readonly id: string;
    readonly heading: string;
    /** `name` heads its row and takes the remaining width; `state` has no label on a card. */
    readonly kind?: 'name' | 'state' | 'number' | 'wide';
    /** The text of a cell; without it, the snippet `cell` draws it. */
    readonly text?: (row: Row) => string;
    readonly isSortable?: boolean;
  }
</script>

<script lang="ts" generics="Row">
  import type { Snippet } from 'svelte';
  import type { HTMLAttributes } from 'svelte/elements';
  import Icon from './Icon.svelte';
  import type { Sort } from './sort';

  interface Props {
    /** For screen readers. */
    caption: string;
    columns: readonly Column<Row>[];
    rows: readonly Row[];
    /** Identifies a row; its position without it. */
    key?: (row: Row) => unknown;
    cell?: Snippet<[row: Row, column: string]>;
    attributes?: (row: Row) => HTMLAttributes<HTMLTableRowElement>;
    /** Drawn across all columns below each row that `isOpen`. */
    details?: Snippet<[row: Row]>;
    isOpen?: (row: Row) => boolean;
    /** The heading of a row's group. It is drawn wherever it differs from that of the row before. */
    groupOf?: ((row: Row) => string) | undefined;
    sort?: Sort | undefined;
    sortBy?: (column: string) => void;
    hasCards?: boolean;
    /** Small, and without lines, as for a legend. */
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
    sort,
    sortBy,
    hasCards = false,
    isCompact = false,
  }: Props = $props();
</script>

<table class:cards={hasCards} class:compact={isCompact}>
  <caption class="unseen">{caption}</caption>
  <thead>
    <tr>
      {#each columns as { id, heading, kind, isSortable } (id)}
        {@const direction = sort?.by === id ? sort.direction : undefined}
        <th scope="col" class={kind} data-column={id} aria-sort={direction}>
          {#if isSortable}
            <button type="button" class="bare" onclick={() => sortBy?.(id)}>
              {heading}
              {#if direction}<Icon name={direction === 'ascending' ? 'up' : 'down'} />{/if}
            </button>
          {:else}
            {heading}
          {/if}
        </th>
      {/each}
    </tr>
  </thead>
  <tbody>
    {#each rows as row, position (key ? key(row) : position)}
      {#if groupOf && (position === 0 || groupOf(row) !== groupOf(rows[position - 1] ?? row))}
        <tr class="group"><th colspan={columns.length}><bdi>{groupOf(row)}</bdi></th></tr>
      {/if}
      <tr {...attributes?.(row)}>
        {#each columns as { id, heading, kind, text } (id)}
          <svelte:element
            this={kind === 'name' ? 'th' : 'td'}
            scope={kind === 'name' ? 'row' : undefined}
            class={kind}
            data-column={id}
            data-label={kind === 'number' || kind === undefined ? heading : undefined}
            >{#if text}{text(row)}{:else}{@render cell?.(row, id)}{/if}</svelte:element
          >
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

  .name :global(a) {
    font-weight: 550;
    text-decoration-color: var(--line-strong);
  }

  .group th {
    padding-top: var(--gap);
    font-weight: 650;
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

    .cards {
      tr {
        display: flex;
        flex-wrap: wrap;
        gap: 0.15rem var(--gap);
        align-items: baseline;
        padding-block: var(--gap-small);
      }

      :is(th, td) {
        width: auto;
        min-width: 0;
        padding: 0;
        white-space: normal;
        overflow-wrap: anywhere;
      }

      /* Each value has its label, so only the headings that sort remain. */
      thead :is(tr, th):not(:has(button)),
      td:empty {
        display: none;
      }

      thead:not(:has(button)) + tbody tr:first-child {
        border: 0;
      }

      tbody .name {
        flex: 1 1 calc(100% - 7.5rem);
      }

      tbody .name:first-child,
      tbody .wide,
      .details td {
        flex: 1 0 100%;
      }

      :global([data-label]::before) {
        content: attr(data-label) ' ';
        font-size: var(--text-small);
        color: var(--ink-soft);
      }
    }
  }
</style>
