<!-- This table shows the latest result of one check from each of its locations. -->
<script lang="ts">
  import { CHECK } from '../../lib/alerts/kinds';
  import { certificateOf } from '../../lib/checks/checks';
  import { isQuiet } from '../../lib/checks/live-loader.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import * as format from '../../lib/format';
  import type { Check, CheckLocation } from '../../lib/generated';
  import * as messages from '../../lib/messages/checks';
  import { link } from '../../lib/route.svelte';
  import Command from '../../ui/Command.svelte';
  import Table, { type Column } from '../../ui/Table.svelte';
  import Since from '../lists/Since.svelte';
  import Certificate from './Certificate.svelte';
  import VoteBadge from './VoteBadge.svelte';

  const { check }: { check: Check } = $props();

  const { name, places: locations } = $derived(check);
  const isEmpty = $derived({
    loss: locations.every(({ loss }) => loss === undefined),
    certificate: certificateOf(locations) === undefined,
  });
  const columns: Column<CheckLocation>[] = $derived([
    { id: 'state', heading: messages.HEADINGS.state, kind: 'state' },
    { id: 'place', heading: messages.HEADINGS.location, kind: 'name' },
    ...(['since', 'response', 'loss', 'certificate'] as const)
      .filter((id) => id === 'since' || id === 'response' || !isEmpty[id])
      .map((id) => ({ id, heading: messages.HEADINGS[id], kind: 'number' as const })),
  ]);
</script>

<Table
  caption={messages.ONE.locationsCaption}
  {columns}
  rows={locations}
  key={({ host }: CheckLocation) => host}
  attributes={({ host, vote }: CheckLocation) => ({ 'data-place': host, 'data-vote': vote })}
  hasCards
>
  {#snippet cell(location: CheckLocation, column: string)}
    {#if column === 'state'}
      <VoteBadge isQuiet={isQuiet(check.name)} vote={location.vote} locations={[location]} />
    {:else if column === 'place'}
      <a href={link({ host: location.host }, { tab: 'lists', item: `${CHECK}:${name}` })}>
        <bdi>{hostTitle(location.host)}</bdi>
      </a>
      {messages.withoutCommand(location.text, location.command)}
      {#if location.command}<Command command={location.command} />{/if}
      <small>{location.target}</small>
    {:else if column === 'since'}
      <Since sinceMs={location.since_ms} nowMs={clock.serverNowMs} />
    {:else if column === 'response' && location.duration_ms !== undefined}
      {format.milliseconds(location.duration_ms)}
    {:else if column === 'loss' && location.loss !== undefined}
      {format.wholePercentage(location.loss)}
    {:else if column === 'certificate'}
      <Certificate locations={[location]} />
    {/if}
  {/snippet}
</Table>
