<!--
  This notice explains why a part of the settings cannot be read or saved, or is not in effect.
-->
<script lang="ts">
  import { SETTINGS } from '../../lib/messages/settings';
  import type { Part } from '../../lib/settings/part.svelte';

  const { part }: { part: Part } = $props();
  const { state, problem } = $derived(part);
</script>

{#if problem}
  <p class="form-problem" role="alert">{problem}</p>
{:else if state === undefined}
  <p class="soft">{SETTINGS.loading}</p>
{:else if state.editing === 'locked'}
  <p class="callout">{SETTINGS.locked}</p>
{:else if !state.is_present}
  <p class="callout">{SETTINGS.away(state.service)}</p>
{/if}
{#if state?.mistake}<p class="form-problem">{state.mistake}.</p>{/if}
{#each state?.warnings ?? [] as warning, position (position)}
  <p class="callout" data-warning>{SETTINGS.warning(warning)}</p>
{/each}
