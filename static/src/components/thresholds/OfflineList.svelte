<!-- This section lists the offline alert of all hosts, and each host that has its own settings. -->
<script lang="ts">
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { manualLink } from '../../lib/manual/link';
  import { OFFLINE, offlineText, SECTION } from '../../lib/messages/thresholds';
  import { PARTS } from '../../lib/settings/part.svelte';
  import { loadOffline } from '../../lib/thresholds/offline';
  import { openOfflineForm } from '../../lib/thresholds/open';
  import { visitor } from '../../lib/visitor.svelte';
  import SectionHead from '../settings/SectionHead.svelte';

  const loaded = loadOffline();
  const mayChange = $derived(visitor.may('operator') && !PARTS.rules.isLocked);
</script>

{#if loaded.response}
  {const { all, hosts } = $derived(loaded.response)}
  <SectionHead
    {...OFFLINE.section}
    manual={manualLink('alerts', 'hosts-that-are-often-switched-off')}
  >
    {#if mayChange}
      <button type="button" onclick={() => openOfflineForm('')}>{OFFLINE.add}</button>
    {/if}
  </SectionHead>
  <ul class="card entries" aria-label={OFFLINE.section.heading}>
    {#each [[undefined, all] as const, ...Object.entries(hosts)] as [host, { effective }] (host ?? '')}
      {const name = $derived(host && hostTitle(host))}
      <li>
        <div>
          <b><bdi>{name ?? OFFLINE.all}</bdi></b>
          <p class="soft">{offlineText(effective)}</p>
        </div>
        {#if mayChange}
          <button
            type="button"
            class="small"
            aria-label="{SECTION.edit}: {OFFLINE.heading(name)}"
            onclick={() => openOfflineForm(host)}
          >
            {SECTION.edit}
          </button>
        {/if}
      </li>
    {/each}
  </ul>
{/if}
