<!-- This dialog changes the order of a status page's groups and entries. -->
<script lang="ts">
  import { tick, untrack } from 'svelte';
  import { ORDER } from '../../lib/messages/status-page';
  import { entriesOf, grouped } from '../../lib/status-page/entries';
  import type { Page } from '../../lib/status-page/pages';
  import Dialog from '../../ui/Dialog.svelte';
  import Icon from '../../ui/Icon.svelte';

  const { page, closed }: { page: Page; closed: () => void } = $props();

  const [ungrouped = [], ...groups] = untrack(() => grouped(entriesOf(page.dashboardTable)));
  const order = $state({ ungrouped, groups });

  async function move(list: unknown[], from: number, to: number, button: HTMLElement) {
    if (to in list) list.splice(to, 0, ...list.splice(from, 1));
    // A row loses the focus when it moves.
    await tick();
    button.focus();
  }

  const submit = () =>
    page.change([{ path: ['show'], value: [order.ungrouped, ...order.groups].flat() }]);
</script>

{#snippet row(list: unknown[], at: number, name: string)}
  <li>
    <svelte:element this={list === order.groups ? 'b' : 'span'}><bdi>{name}</bdi></svelte:element>
    <div class="cluster">
      {#each [['up', at - 1], ['down', at + 1]] as const as [direction, to] (direction)}
        <button
          type="button"
          class="small"
          aria-label={ORDER.move(name, direction)}
          aria-disabled={to < 0 || to >= list.length}
          onclick={({ currentTarget }) => move(list, at, to, currentTarget)}
        >
          <Icon name={direction} />
        </button>
      {/each}
    </div>
  </li>
{/snippet}

<Dialog heading={ORDER.heading} {submit} {closed}>
  <p class="soft">{ORDER.help}</p>
  {#each [order.ungrouped, ...order.groups] as entries, index (entries)}
    {#if entries[0]}
      <ul class="card entries">
        {#if entries[0].group}{@render row(order.groups, index - 1, entries[0].group)}{/if}
        {#each entries as entry, at (entry)}{@render row(entries, at, entry.name)}{/each}
      </ul>
    {/if}
  {/each}
</Dialog>

<style>
  .entries li {
    flex-wrap: nowrap;
    padding-block: 0.4rem;
  }

  .cluster {
    flex: none;
  }
</style>
