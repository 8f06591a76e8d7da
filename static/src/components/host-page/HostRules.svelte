<!--
  This tab of a host's page explains when the host's alerts are raised and who is notified. The
  observer supplies the texts.
-->
<script lang="ts">
  import type { RuleText } from '../../lib/generated';
  import type { RulesLoader } from '../../lib/host-page/rules-loader.svelte';
  import { LOADING, RULES } from '../../lib/messages/host-page';
  import { OFFLINE, THRESHOLD } from '../../lib/messages/thresholds';
  import { link, route } from '../../lib/route.svelte';
  import { openHostThresholds, openOfflineForm } from '../../lib/thresholds/open';
  import { visitor } from '../../lib/visitor.svelte';
  import Instant from '../Instant.svelte';
  import Panel from './Panel.svelte';

  const { loader }: { loader: RulesLoader } = $props();

  const { response, problem } = $derived(loader);
</script>

{#snippet list(lines: readonly RuleText[])}
  <dl>
    {#each lines as { name, text }, position (position)}
      <dt>{name}</dt>
      <dd>{text}</dd>
    {/each}
  </dl>
{/snippet}

{#if response?.timestamp_ms !== undefined}
  {#if route.host !== undefined && visitor.may('operator')}
    {const host = $derived(route.host)}
    <p class="cluster screen-only">
      <button type="button" onclick={() => openHostThresholds(host)}>{THRESHOLD.open}</button>
      <button type="button" onclick={() => openOfflineForm(host)}>{OFFLINE.open}</button>
    </p>
  {/if}
  <Panel heading={RULES.rules}>{@render list(response.rules)}</Panel>
  <Panel heading={RULES.notifications}>
    {#if response.notifications.length === 0}
      <p class="soft">{RULES.nobody}</p>
    {:else}
      {@render list(response.notifications)}
    {/if}
  </Panel>
  <p class="soft">
    {RULES.reported}
    <Instant atMs={response.timestamp_ms} /> ·
    <a href={link('settings', { tab: 'limits' })}>{RULES.settings}</a>
  </p>
{:else}
  <p class="soft">
    {response ? RULES.unreported : problem ? RULES.failed(problem.serverMessage) : LOADING}
  </p>
{/if}

<style>
  dd {
    white-space: pre-line;
  }
</style>
