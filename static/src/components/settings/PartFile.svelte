<!-- This card shows the path and the text of the dashboard's file for one part of the settings. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { neutraliseMarks } from '../../lib/bidi';
  import { FILES, PART_NAMES } from '../../lib/messages/changes';
  import { apiUrl } from '../../lib/request';
  import type { Part } from '../../lib/settings/part.svelte';
  import PartNotice from './PartNotice.svelte';

  const { part }: { part: Part } = $props();

  const address = $derived(apiUrl(`settings/${part.name}/text`));
  /** The file's text, or `undefined` if it is not loaded. `PartNotice` then explains why. */
  let text: string | undefined = $state();

  onMount(async () => {
    const [response] = await Promise.all([fetch(address).catch(() => undefined), part.load()]);
    if (response?.ok) text = neutraliseMarks(await response.text());
  });
</script>

<section class="card stack">
  <div class="cluster">
    <h4>{PART_NAMES[part.name]}</h4>
    {#if text}
      <a
        class="button small end"
        href={address}
        download
        aria-label="{FILES.download}: {PART_NAMES[part.name]}"
      >
        {FILES.download}
      </a>
    {:else if text === ''}
      <span class="soft end">{FILES.empty}</span>
    {/if}
  </div>
  {#if part.state?.page_file ?? part.state?.own_file}
    <small>
      <code>{part.state.page_file}</code>
      {#if part.state.own_file}{FILES.own} <code>{part.state.own_file}</code>{/if}
    </small>
  {/if}
  <PartNotice {part} />
  {#if text}<pre class="card"><code>{text.trimEnd()}</code></pre>{/if}
</section>

<style>
  h4 {
    flex: 1;
  }

  pre {
    background: var(--surface-raised);
  }
</style>
