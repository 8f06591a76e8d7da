<!-- When a host's alerts are raised and who is notified, in the words of the observer. -->
<script lang="ts">
  import type { RuleText } from '../../lib/generated';
  import type { RulesLoader } from '../../lib/host-page/rules-loader.svelte';
  import { link } from '../../lib/route.svelte';
  import { LOADING, RULES } from '../../lib/words/host-page';
  import Instant from '../Instant.svelte';
  import Panel from './Panel.svelte';

  const { loader }: { loader: RulesLoader } = $props();

  const { answer, problem } = $derived(loader);
</script>

{#snippet list(lines: readonly RuleText[])}
  <dl>
    {#each lines as { name, text }, position (position)}
      <dt>{name}</dt>
      <dd>{text}</dd>
    {/each}
  </dl>
{/snippet}

{#if answer?.timestamp_ms !== undefined}
  <Panel heading={RULES.rules}>{@render list(answer.rules)}</Panel>
  <Panel heading={RULES.notifications}>
    {#if answer.notifications.length === 0}
      <p class="soft">{RULES.nobody}</p>
    {:else}
      {@render list(answer.notifications)}
    {/if}
  </Panel>
  <p class="soft">
    {RULES.reported}
    <Instant atMs={answer.timestamp_ms} /> ·
    <a href={link('settings', { tab: 'limits' })}>{RULES.settings}</a>
  </p>
{:else}
  <p class="soft">
    {answer ? RULES.unreported : problem ? RULES.failed(problem.sentence) : LOADING}
  </p>
{/if}

<style>
  dd {
    white-space: pre-line;
  }
</style>
