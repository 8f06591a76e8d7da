<!-- These entries of a menu are all the actions that the visitor may take on a host. -->
<script lang="ts">
  import { type Snippet } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { END_SILENCE } from '../../lib/messages/common';
  import { ACTIONS } from '../../lib/messages/hosts';
  import { OFFLINE, THRESHOLD } from '../../lib/messages/thresholds';
  import { settingsOf } from '../../lib/settings/part.svelte';
  import { attempt } from '../../lib/settings/saved';
  import { valueAt } from '../../lib/settings/values';
  import { openHostThresholds, openOfflineForm } from '../../lib/thresholds/open';
  import { visitor } from '../../lib/visitor.svelte';
  import { openEdit, openEndSilence, openRemoval, openSilence } from './dialogs';

  interface Props {
    host: string;
    /**
     * Whether `host` names the shared credentials of a cluster's nodes instead of a real host. The
     * only action is then removal.
     */
    isCluster?: boolean;
    /** Further menu entries, shown to every visitor. */
    children?: Snippet | undefined;
  }
  const { host, isCluster = false, children }: Props = $props();

  const rules = settingsOf('rules');
  const path = $derived(['host', host, 'paused']);
  /**
   * Whether the host's alerts are paused. The value in the settings takes precedence, because the
   * observer reports a pause (`alerts.paused`) only for hosts that it knows.
   */
  const isPaused = $derived(Boolean(rules.value(path) ?? alerts.paused.has(host)));
  const isEditable = $derived(rules.state !== undefined && !rules.isLocked);
  const mayOperate = $derived(visitor.may('operator') && !isCluster);
  const mayRemove = $derived(visitor.may('admin') && isEditable);

  async function togglePause() {
    // To resume, delete the pause (`null`) if only the dashboard has set it. A pause in the
    // operator's hand-written file cannot be deleted from here, so override it with `false`.
    const isPausedInDashboard =
      valueAt(rules.state?.page, path) === true && !valueAt(rules.state?.own, path);
    const resumed = isPausedInDashboard ? null : false;
    await attempt(() => rules.change([{ path, value: isPaused ? resumed : true }]));
  }
</script>

{#if mayOperate}
  {#if alerts.silencesOf(host).length > 0}
    <button type="button" onclick={() => openEndSilence({ host })}>{END_SILENCE}…</button>
  {/if}
  <button type="button" onclick={() => openSilence([{ kind: 'host', name: host }])}>
    {ACTIONS.silence}
  </button>
  {#if isEditable}
    <button type="button" onclick={() => openHostThresholds(host)}>{THRESHOLD.open}</button>
    <button type="button" onclick={() => openOfflineForm(host)}>{OFFLINE.open}</button>
    <button type="button" title={isPaused ? undefined : ACTIONS.pauseHint} onclick={togglePause}>
      {isPaused ? ACTIONS.resume : ACTIONS.pause}
    </button>
    <button type="button" onclick={() => openEdit(host)}>{ACTIONS.edit}</button>
  {/if}
{/if}
{@render children?.()}
{#if mayRemove}
  {#if !isCluster}<hr />{/if}
  <button type="button" class="danger" onclick={() => openRemoval(host)}>{ACTIONS.remove}</button>
{/if}
