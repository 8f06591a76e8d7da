<!--
  This card at the top of a check's page shows its uptime and current values above its latest
  results.
-->
<script lang="ts">
  import { certificateOf, responseMs, titleOf } from '../../lib/checks/checks';
  import { runningOutage } from '../../lib/checks/uptime';
  import { clock } from '../../lib/clock.svelte';
  import * as format from '../../lib/format';
  import type { Check, Uptime } from '../../lib/generated';
  import {
    DOMAINS,
    HEADINGS,
    locationsPassing,
    responseTime,
    runTime,
    VOTE_NAMES,
  } from '../../lib/messages/checks';
  import { jobFacts } from '../../lib/messages/jobs';
  import { column, coverage, percent } from '../../lib/messages/uptime';
  import Certificate from './Certificate.svelte';
  import Results from './Results.svelte';

  interface Props {
    check: Check;
    uptime: Uptime | undefined;
    slots: number;
    isLive: boolean;
  }
  const { check, uptime, slots, isLive }: Props = $props();

  const { job, places: locations, results = [], verdict } = $derived(check);
  const sinceMs = $derived(
    (verdict === 'down' && uptime ? runningOutage(uptime)?.from_ms : undefined) ?? check.since_ms,
  );
  const loss = $derived(Math.max(...locations.map((location) => location.loss ?? -1)));
  const facts = $derived(
    [
      [
        `${VOTE_NAMES[verdict]} for`,
        sinceMs && verdict !== 'unknown' && !check.domain
          ? format.length(clock.serverNowMs - sinceMs)
          : '',
      ],
      ...(uptime?.periods ?? [])
        .filter(({ period }) => period === '24h' || period === '30d')
        .map(({ period, total }) => [
          column(period),
          total.percent === undefined ? '–' : percent(total),
          coverage(total),
        ]),
      [HEADINGS.interval, check.every_ms ? runTime(check.every_ms) : ''],
      [HEADINGS.response, responseTime(responseMs(check))],
      [HEADINGS.loss, loss >= 0 ? format.wholePercentage(loss) : ''],
      [HEADINGS.locations, locations.length > 1 ? locationsPassing(check) : ''],
      ...(job ? jobFacts(job, clock.serverNowMs) : []),
    ].filter(([, value]) => value),
  );
</script>

<div class="card">
  {#each facts as [heading, value, note] (heading)}
    <p><small>{heading}</small> <b>{value}</b> <small>{note}</small></p>
  {/each}
  {#if certificateOf(locations)}
    <p><small>{HEADINGS.certificate}</small> <b><Certificate {locations} /></b></p>
  {/if}
  {#if check.domain}
    {const expiresMs = $derived(check.domain.expires_ms)}
    <p class="results">
      <small>{DOMAINS.heading}</small>
      <b>{expiresMs ? DOMAINS.day(expiresMs) : VOTE_NAMES.unknown}</b>
      <small>{expiresMs && DOMAINS.left(expiresMs, clock.serverNowMs)}</small>
    </p>
  {:else}
    <div class="results" data-outdated={!isLive}>
      <small>{HEADINGS.results}</small>
      <Results title={titleOf(check)} {results} {slots} />
    </div>
  {/if}
</div>

<style>
  .card {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(clamp(5.4rem, 12vw, 10rem), 1fr));
    gap: var(--gap);
  }

  b {
    display: block;
    font-size: var(--text-title);

    @media (width <= 40rem) {
      font-size: var(--text-large);
    }
  }

  .results {
    grid-column: 1 / -1;
  }
</style>
