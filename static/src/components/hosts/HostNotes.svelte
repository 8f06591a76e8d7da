<!--
  These notes on a host's page say that its alerts are paused or its tracker is outdated, and show
  the note that users wrote about the host.
-->
<script lang="ts">
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { fleet } from '../../lib/fleet/fleet.svelte';
  import { trackerOf } from '../../lib/hosts/trackers';
  import { connection } from '../../lib/live/connection.svelte';
  import { ACTIONS, EDIT, TRACKERS } from '../../lib/messages/hosts';
  import { settingsOf } from '../../lib/settings/part.svelte';
  import { visitor } from '../../lib/visitor.svelte';
  import { openUpgrade } from './dialogs';

  const { host }: { host: string } = $props();

  const hosts = settingsOf('hosts');
  const note = $derived(hosts.value(['host', host, 'note']));
  const tracker = $derived(trackerOf(fleet, host));
</script>

{#if alerts.paused.has(host)}<p>{ACTIONS.paused}</p>{/if}
{#if tracker?.state === 'outdated'}
  <small>
    {TRACKERS.older(tracker.version, connection.serverVersion)}
    {#if visitor.may('operator')}
      <button type="button" class="link screen-only" onclick={openUpgrade}>
        {TRACKERS.upgrade}
      </button>
    {/if}
  </small>
{/if}
{#if typeof note === 'string' && note !== ''}
  <p role="note" aria-label={EDIT.note} dir="auto">{note}</p>
{/if}

<style>
  p {
    padding: 0.15rem 0.7rem;
    white-space: pre-line;
    border-left: 3px solid var(--line-strong);
    overflow-wrap: anywhere;
  }
</style>
