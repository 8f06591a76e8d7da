<!-- What holds for a target now and where that comes from, and the narrower settings that win. -->
<script lang="ts">
  import type { Entry, Topic } from '../../lib/limits/entries';
  import { inForce, isFor, type Target } from '../../lib/limits/in-force';
  import type { Member } from '../../lib/limits/scope';
  import { PARTS } from '../../lib/settings/part.svelte';
  import { levelText, LIMIT, limitText, SCOPE, targetName } from '../../lib/words/limits';
  import Origin from '../settings/Origin.svelte';

  interface Props {
    topic: Topic;
    entries: readonly Entry[];
    target: Target;
    narrower: readonly Entry[];
    fleet: readonly Member[];
  }
  const { topic, entries, target, narrower, fleet }: Props = $props();

  const MOST_NAMED = 4;

  const { origin } = $derived(inForce(entries, target, fleet));
  const textOf = (one: Target) =>
    (topic === 'rules' ? limitText : levelText)(inForce(entries, one, fleet).values, one.metric);
</script>

<p class="form-note" data-in-force>
  {LIMIT.inForce}
  {textOf(target)}{#if origin && !isFor(origin, target)}&nbsp;({targetName(origin)}){/if}
  {#if origin}<Origin part={PARTS[topic]} source={origin.source} />{/if}
</p>
{#if narrower.length > 0}
  <div class="settings-notice" data-narrower>
    {SCOPE.winners(narrower.length)}
    <ul>
      {#each narrower.slice(0, MOST_NAMED) as entry (entry)}
        <li>
          {targetName(entry)}: {textOf(entry)}
          <Origin part={PARTS[topic]} source={entry.source} />
        </li>
      {/each}
      {#if narrower.length > MOST_NAMED}<li>{SCOPE.more(narrower.length - MOST_NAMED)}</li>{/if}
    </ul>
  </div>
{/if}

<style>
  ul {
    margin: 0;
    padding-left: 1.1rem;
    overflow-wrap: anywhere;
  }
</style>
