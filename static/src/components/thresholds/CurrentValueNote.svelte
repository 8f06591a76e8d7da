<!--
  This note in the threshold and level forms shows the value that currently applies and where it is
  set. It also lists the more specific settings that override it.
-->
<script lang="ts">
  import type { ThresholdDetail } from '../../lib/generated';
  import type { Loader } from '../../lib/loader.svelte';
  import { failure, SETTINGS } from '../../lib/messages/settings';
  import { entryText, SCOPE, targetName, THRESHOLD } from '../../lib/messages/thresholds';
  import { PARTS } from '../../lib/settings/part.svelte';
  import type { ThresholdPart } from '../../lib/thresholds/api';
  import Origin from '../settings/Origin.svelte';

  const { topic, detail }: { topic: ThresholdPart; detail: Loader<ThresholdDetail> } = $props();

  const MAX_NAMED = 4;
  const response = $derived(detail.problem ? undefined : detail.latest);
  const now = $derived(response?.effective);
  const narrower = $derived(response?.overrides ?? []);
</script>

<p class="soft" aria-busy={detail.isLoading} data-in-force>
  {#if now}
    {THRESHOLD.current}
    {entryText(topic, now)}
    {#if targetName(now.origin) !== targetName(now.target)}({targetName(now.origin)}){/if}
    <Origin part={PARTS[topic]} source={now.source} />
  {:else}
    {detail.problem ? failure(detail.problem) : SETTINGS.loading}
  {/if}
</p>
{#if narrower.length > 0}
  <div class="callout" data-narrower>
    <b>{SCOPE.winners}</b>
    {#each narrower.slice(0, MAX_NAMED) as entry (entry)}
      <p>
        {targetName(entry.target)}: {entryText(topic, entry)}
        <Origin part={PARTS[topic]} source={entry.source} />
      </p>
    {/each}
    {#if narrower.length > MAX_NAMED}<p>{SCOPE.more(narrower.length - MAX_NAMED)}</p>{/if}
  </div>
{/if}
