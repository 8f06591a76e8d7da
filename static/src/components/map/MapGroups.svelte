<!--
  This component places the group headings on the map, and summarises the groups for screen readers.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { clock } from '../../lib/clock.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { tally, type Arrangement, type Grouping } from '../../lib/map/grouping';
  import type { MapLayout } from '../../lib/map/layout';
  import { describeTally, groupName } from '../../lib/messages/map';
  import GroupHeading from './GroupHeading.svelte';

  interface Props {
    arrangement: Arrangement;
    grouping: Grouping;
    layout: MapLayout | undefined;
    /** Device pixels per CSS pixel. */
    scale: number;
  }
  const { arrangement, grouping, layout, scale }: Props = $props();

  const label = $derived(
    grouping.startsWith('label:') ? grouping.slice('label:'.length) : undefined,
  );

  const tallies = $derived.by(() => {
    if (fleet.version === 0) return [];
    const { store } = fleet;
    const serverNowMs = untrack(() => clock.serverNowMs);
    return tally(arrangement, (index) => store.status(index, serverNowMs));
  });

  const summary = $derived(
    arrangement.groups
      .map((group, i) => {
        const counted = tallies[i];
        return counted === undefined ? '' : `${groupName(group, label)}: ${describeTally(counted)}`;
      })
      .join(' '),
  );
</script>

{#if grouping !== 'none' && layout}
  {#each arrangement.groups as group, i (group.kind + group.key)}
    {const block = $derived(layout.blocks[i])}
    {const counted = $derived(tallies[i])}
    {#if block && counted}
      <GroupHeading
        {group}
        {label}
        tally={counted}
        left={block.x / scale}
        top={block.top / scale}
        width={block.width / scale}
      />
    {/if}
  {/each}
{/if}
<p id="map-summary" class="unseen">{summary}</p>
