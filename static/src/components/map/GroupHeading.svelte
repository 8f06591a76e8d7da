<!--
  The heading of a group on the map shows its name, and how many of its hosts have each status.
-->
<script lang="ts">
  import { STATUS_TONES, STATUSES } from '../../lib/fleet/status';
  import * as format from '../../lib/format';
  import type { Group, Tally } from '../../lib/map/grouping';
  import { hosts, STATUS_NAMES } from '../../lib/messages/common';
  import { groupName } from '../../lib/messages/map';
  import Shape from '../../ui/Shape.svelte';

  interface Props {
    group: Group;
    /** The label by which hosts are grouped, if any. */
    label: string | undefined;
    tally: Tally;
    /** The heading's position within the map and its width, in CSS pixels. */
    left: number;
    top: number;
    width: number;
  }
  const { group, label, tally, left, top, width }: Props = $props();

  const name = $derived(groupName(group, label));
</script>

<div class="heading" style:transform="translate({left}px, {top}px)" style:width="{width}px">
  <h3 title={name}>{name}</h3>
  <p>
    <span>{hosts(tally.hosts)}</span>
    {#if group.kind !== 'level'}
      {#each STATUSES as status (status)}
        {const count = $derived(tally.counts[status])}
        {#if count > 0}
          <span data-status={status} title={STATUS_NAMES[status]}>
            <Shape tone={STATUS_TONES[status]} isColoured />{format.count(count)}
            <span class="unseen">{STATUS_NAMES[status]}</span>
          </span>
        {/if}
      {/each}
    {/if}
  </p>
</div>

<style>
  .heading {
    position: absolute;
    top: 0;
    left: 0;
    display: flex;
    align-items: baseline;
    gap: 0.75rem;
    height: 1.9rem;
    padding-top: 0.3rem;
    overflow: hidden;
    white-space: nowrap;
    pointer-events: none;
  }

  h3 {
    min-width: 3rem;
    overflow: hidden;
    font-size: var(--text);
    text-overflow: ellipsis;
  }

  p {
    display: flex;
    flex: 1 0 auto;
    gap: 0.65rem;
    font-size: var(--text-small);
    color: var(--ink-soft);
  }

  [data-status] {
    display: inline-flex;
    align-items: center;
    gap: 0.25rem;
  }
</style>
