<!--
  This card at the top of a check's page shows its current values, such as the response time, beside
  its latest results.
-->
<script lang="ts">
  import { certificateOf, responseMs, titleOf } from '../../lib/checks/checks';
  import { clock } from '../../lib/clock.svelte';
  import * as format from '../../lib/format';
  import type { Check } from '../../lib/generated';
  import { HEADINGS, locationsPassing, responseTime } from '../../lib/messages/checks';
  import { jobFacts } from '../../lib/messages/jobs';
  import Certificate from './Certificate.svelte';
  import Results from './Results.svelte';

  const { check, slots, isLive }: { check: Check; slots: number; isLive: boolean } = $props();

  const { job, places: locations, results = [] } = $derived(check);
  const loss = $derived(Math.max(...locations.map((location) => location.loss ?? -1)));
  const facts = $derived(
    [
      [HEADINGS.response, responseTime(responseMs(check))],
      [HEADINGS.loss, loss >= 0 ? format.wholePercentage(loss) : ''],
      [HEADINGS.locations, locations.length > 1 ? locationsPassing(check) : ''],
      ...(job ? jobFacts(job, clock.serverNowMs) : []),
    ].filter(([, value]) => value),
  );
</script>

<div class="card cluster">
  {#each facts as [heading, value] (heading)}
    <p><small>{heading}</small> <b>{value}</b></p>
  {/each}
  {#if certificateOf(locations)}
    <p><small>{HEADINGS.certificate}</small> <b><Certificate {locations} /></b></p>
  {/if}
  <div class="results" data-outdated={!isLive}>
    <small>{HEADINGS.results}</small>
    <Results title={titleOf(check)} {results} {slots} />
  </div>
</div>

<style>
  .card {
    column-gap: calc(2 * var(--padding));
    align-items: start;
  }

  b {
    display: block;
    font-size: var(--text-title);

    @media (width <= 40rem) {
      font-size: var(--text-large);
    }
  }

  .results {
    flex: 1 1 24rem;
  }
</style>
