<!-- This cell of the host table has a host's actions. -->
<script lang="ts">
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { NOT_LOADED } from '../../lib/messages/app';
  import { actionsFor } from '../../lib/messages/common';
  import { PAST_ALERTS } from '../../lib/messages/table';
  import { link } from '../../lib/route.svelte';
  import Menu from '../../ui/Menu.svelte';

  const { host, isSelected }: { host: string; isSelected: boolean } = $props();
</script>

<div role="gridcell" data-cell="menu">
  <Menu label={actionsFor(hostTitle(host))} class="quiet small" tabindex={isSelected ? 0 : -1}>
    {#await import('../hosts/HostMenuEntries.svelte') then { default: Entries }}
      <Entries {host}>
        <a href={link('alerts', { show: 'history', host })}>{PAST_ALERTS}</a>
      </Entries>
    {:catch}
      <p>{NOT_LOADED.text}</p>
    {/await}
  </Menu>
</div>
