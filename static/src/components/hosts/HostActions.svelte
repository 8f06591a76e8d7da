<!-- This menu has a host's actions. The host table loads the same entries only on demand. -->
<script lang="ts">
  import { onMount, type ComponentProps } from 'svelte';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { actionsFor } from '../../lib/messages/common';
  import { ACTIONS } from '../../lib/messages/hosts';
  import { PARTS } from '../../lib/settings/part.svelte';
  import { visitor } from '../../lib/visitor.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Menu from '../../ui/Menu.svelte';
  import HostMenuEntries from './HostMenuEntries.svelte';

  /** With `isRow`, the menu is in a list, which loads the settings for all rows. */
  type Props = ComponentProps<typeof HostMenuEntries> & { isRow?: boolean };
  const { isRow = false, ...entries }: Props = $props();

  onMount(() => {
    if (!isRow) void PARTS.rules.load();
  });
</script>

{#if !entries.isCluster || (visitor.may('admin') && !PARTS.rules.isLocked)}
  <Menu label={actionsFor(hostTitle(entries.host))} class={isRow ? 'quiet' : ''}>
    {#snippet button()}
      {#if isRow}<Icon name="more" />{:else}{ACTIONS.menu}<Icon name="down" />{/if}
    {/snippet}
    <HostMenuEntries {...entries} />
  </Menu>
{/if}
