<!--
  This badge shows where a setting's value comes from: the defaults, the operator's file or the
  dashboard.
-->
<script lang="ts">
  import { SOURCES } from '../../lib/messages/settings';
  import type { Part, ValueSource } from '../../lib/settings/part.svelte';
  import Badge from '../../ui/Badge.svelte';

  const { part, source }: { part: Part; source: ValueSource } = $props();

  const file = $derived(source === 'file' ? part.state?.own_file : part.state?.page_file);
</script>

{#if source === 'default'}
  <small data-source={source}>{SOURCES.default}</small>
{:else}
  <Badge data-source={source} title={file}>
    {source === 'file' && file ? SOURCES.named(file) : SOURCES[source]}
  </Badge>
{/if}
