<!-- The last result of one check at each of its places. -->
<script lang="ts">
  import { CHECK } from '../../lib/alerts/kinds';
  import { certificateOf } from '../../lib/checks/checks';
  import { clock } from '../../lib/clock.svelte';
  import * as format from '../../lib/format';
  import type { Check } from '../../lib/generated/Check';
  import { link } from '../../lib/route.svelte';
  import * as words from '../../lib/words/checks';
  import Since from '../lists/Since.svelte';
  import CertificateCell from './CertificateCell.svelte';
  import VoteBadge from './VoteBadge.svelte';
  import '../lists/items.css';

  const { check }: { check: Check } = $props();

  const { HEADINGS } = words;
  const { name, places } = $derived(check);
  const nowMs = $derived(Math.floor(clock.serverNowMs / 1_000) * 1_000);
  const hasLoss = $derived(places.some(({ loss }) => loss !== undefined));
  const hasCertificate = $derived(certificateOf(places) !== undefined);
</script>

<div class="items-frame">
  <table class="items labelled">
    <caption class="unseen">{words.ONE.placesCaption}</caption>
    <thead>
      <tr>
        <th scope="col">{HEADINGS.state}</th>
        <th scope="col">{HEADINGS.place}</th>
        <th scope="col">{HEADINGS.target}</th>
        <th scope="col" class="number">{HEADINGS.since}</th>
        <th scope="col" class="number">{HEADINGS.response}</th>
        {#if hasLoss}<th scope="col" class="number">{HEADINGS.loss}</th>{/if}
        {#if hasCertificate}<th scope="col" class="number">{HEADINGS.certificate}</th>{/if}
      </tr>
    </thead>
    <tbody>
      {#each places as place (place.host)}
        {@const { host, vote, text, target, since_ms, duration_ms, loss } = place}
        <tr data-place={host} data-vote={vote}>
          <td class="state"><VoteBadge {vote} /></td>
          <th scope="row" class="item">
            <a href={link({ host }, { tab: 'lists', item: `${CHECK}:${name}` })}>{host}</a>
            {text}
          </th>
          <td class="target">{target}</td>
          <td class="number" class:absent={since_ms === undefined} data-label={HEADINGS.since}>
            <Since sinceMs={since_ms} {nowMs} />
          </td>
          <td
            class="number"
            class:absent={duration_ms === undefined}
            data-label={HEADINGS.response}
          >
            {duration_ms === undefined ? '' : format.milliseconds(duration_ms)}
          </td>
          {#if hasLoss}
            <td class="number" class:absent={loss === undefined} data-label={HEADINGS.loss}>
              {loss === undefined ? '' : format.wholePercentage(loss)}
            </td>
          {/if}
          {#if hasCertificate}<CertificateCell places={[place]} />{/if}
        </tr>
      {/each}
    </tbody>
  </table>
</div>

<style>
  table .item {
    width: 55%;
  }

  table .target {
    width: 45%;
    color: var(--ink-soft);
    white-space: normal;
    overflow-wrap: anywhere;
  }

  @media screen and (max-width: 50rem) {
    table .target {
      flex-basis: 100%;
    }
  }
</style>
