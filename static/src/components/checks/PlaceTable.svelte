<!-- The latest result of one check from each of its locations. -->
<script lang="ts">
  import { CHECK } from '../../lib/alerts/kinds';
  import { certificateOf } from '../../lib/checks/checks';
  import { clock } from '../../lib/clock.svelte';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import * as format from '../../lib/format';
  import type { Check, CheckPlace } from '../../lib/generated';
  import { link } from '../../lib/route.svelte';
  import * as words from '../../lib/words/checks';
  import Table, { type Column } from '../../ui/Table.svelte';
  import Since from '../lists/Since.svelte';
  import Certificate from './Certificate.svelte';
  import VoteBadge from './VoteBadge.svelte';

  const { check }: { check: Check } = $props();

  const { name, places } = $derived(check);
  const isEmpty = $derived({
    loss: places.every(({ loss }) => loss === undefined),
    certificate: certificateOf(places) === undefined,
  });
  const columns: Column<CheckPlace>[] = $derived([
    { id: 'state', heading: words.HEADINGS.state, kind: 'state' },
    { id: 'place', heading: words.HEADINGS.place, kind: 'name' },
    ...(['since', 'response', 'loss', 'certificate'] as const)
      .filter((id) => id === 'since' || id === 'response' || !isEmpty[id])
      .map((id) => ({ id, heading: words.HEADINGS[id], kind: 'number' as const })),
  ]);
</script>

<Table
  caption={words.ONE.placesCaption}
  {columns}
  rows={places}
  key={({ host }: CheckPlace) => host}
  attributes={({ host, vote }: CheckPlace) => ({ 'data-place': host, 'data-vote': vote })}
  hasCards
>
  {#snippet cell(place: CheckPlace, column: string)}
    {#if column === 'state'}
      <VoteBadge vote={place.vote} places={[place]} />
    {:else if column === 'place'}
      <a href={link({ host: place.host }, { tab: 'lists', item: `${CHECK}:${name}` })}
        ><bdi>{hostTitle(place.host)}</bdi></a
      >
      {place.text}
      <small>{place.target}</small>
    {:else if column === 'since'}
      <Since sinceMs={place.since_ms} nowMs={clock.serverNowMs} />
    {:else if column === 'response' && place.duration_ms !== undefined}
      {format.milliseconds(place.duration_ms)}
    {:else if column === 'loss' && place.loss !== undefined}
      {format.wholePercentage(place.loss)}
    {:else if column === 'certificate'}
      <Certificate places={[place]} />
    {/if}
  {/snippet}
</Table>
