<!--
  This section lists the items, such as containers, that a host no longer reports. Each name links
  to the last day of the item's history.
-->
<script lang="ts">
  import { itemLink } from '../../lib/lists/links';
  import type { RemovedItem } from '../../lib/lists/removed';
  import { HEADINGS, REMOVED } from '../../lib/messages/lists';
  import { itemName } from '../../lib/messages/metrics';
  import Table, { type Column } from '../../ui/Table.svelte';

  interface Props {
    heading: string;
    removed: readonly RemovedItem[];
    /** Given while `removed` may lack older items. It is called when the section opens. */
    loadAll?: (() => void) | undefined;
    isOpen?: boolean;
    /** Whether the items are of several kinds, in which case each name includes its kind. */
    isMixed?: boolean;
  }
  const { heading, removed, loadAll, isOpen = false, isMixed = false }: Props = $props();

  const COLUMNS: Column<RemovedItem>[] = [
    { id: 'name', heading: HEADINGS.name, kind: 'name' },
    {
      id: 'seen',
      heading: REMOVED.lastSeen,
      text: ({ lastHourMs }: RemovedItem) => REMOVED.when(lastHourMs),
    },
  ];

  let open = $derived(isOpen);

  $effect(() => {
    if (open) loadAll?.();
  });
</script>

{#if removed.length > 0 || loadAll}
  <details class="screen-only" data-removed bind:open>
    <summary>
      {heading}
      {#if !loadAll}<small>{removed.length}</small>{/if}
    </summary>
    {#if open}
      <Table caption={heading} columns={COLUMNS} rows={removed} hasCards>
        {#snippet cell({ kind, name }: RemovedItem)}
          <a href={itemLink(kind, name, true)}>
            <bdi>{isMixed ? itemName(kind, name) : name}</bdi>
          </a>
        {/snippet}
      </Table>
    {/if}
  </details>
{/if}
