<!-- This table lists the outages of a check or host, newest first. -->
<script lang="ts">
  import { clock } from '../../lib/clock.svelte';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import type { Outage, Uptime } from '../../lib/generated';
  import { OUTAGES } from '../../lib/messages/uptime';
  import Table, { type Column } from '../../ui/Table.svelte';
  import Instant from '../Instant.svelte';

  const { uptime }: { uptime: Uptime } = $props();

  const FIRST_ROWS = 5;
  const COLUMNS: Column<Outage>[] = [
    { id: 'began', heading: OUTAGES.began, kind: 'state' },
    { id: 'lasted', heading: OUTAGES.lasted },
    { id: 'cause', heading: OUTAGES.cause, kind: 'name' },
  ];

  let showsAll = $state(false);
  let heading: HTMLElement;

  const { outages, omitted_outages: omitted } = $derived(uptime);
  const rows = $derived(showsAll ? outages : outages.slice(0, FIRST_ROWS));

  function showAll() {
    showsAll = true;
    // The button disappears, so move the focus to the heading.
    heading.focus({ preventScroll: true });
  }
</script>

<section class="card">
  <h3 tabindex="-1" bind:this={heading}>{OUTAGES.heading}</h3>
  <Table
    caption={OUTAGES.caption}
    columns={COLUMNS}
    {rows}
    key={({ from_ms }: Outage) => from_ms}
    attributes={() => ({ 'data-outage': '' })}
    hasCards
  >
    {#snippet cell(outage: Outage, column: string)}
      {#if column === 'began'}
        <Instant atMs={outage.from_ms} />
      {:else if column === 'lasted'}
        <span class={{ 'form-problem': outage.until_ms === undefined }}>
          {OUTAGES.length(outage, clock.serverNowMs)}
        </span>
      {:else}
        {outage.cause}
        {#if outage.places.length > 0}<small>
            {OUTAGES.locations(outage.places.map(hostTitle))}
          </small>{/if}
      {/if}
    {/snippet}
  </Table>
  {#if rows.length < outages.length}
    <button type="button" class="link" onclick={showAll}>{OUTAGES.showAll(outages.length)}</button>
  {:else if omitted > 0}
    <p class="soft">{OUTAGES.omitted(omitted)}</p>
  {/if}
</section>
