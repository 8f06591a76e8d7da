<!-- This menu has all the actions that the visitor may take on a host. -->
<script lang="ts">
  import { onMount, type Snippet } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import { ACTIONS } from '../../lib/messages/hosts';
  import { OFFLINE, THRESHOLD } from '../../lib/messages/thresholds';
  import { Form } from '../../lib/settings/form.svelte';
  import { PARTS } from '../../lib/settings/part.svelte';
  import { valueAt } from '../../lib/settings/values';
  import { openHostThresholds, openOfflineForm } from '../../lib/thresholds/open';
  import { visitor } from '../../lib/visitor.svelte';
  import FormProblem from '../../ui/FormProblem.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Menu from '../../ui/Menu.svelte';
  import { openEdit, openInstallDialog, openRemoval, openSilence } from './dialogs';

  interface Props {
    host: string;
    /** Whether the menu is in a row of a list. The list then loads the settings for all rows. */
    isRow?: boolean;
    /**
     * Whether `host` names the shared credentials of a cluster's nodes instead of a real host. The
     * only action is then removal.
     */
    isCluster?: boolean;
    /** Further menu entries, shown to every visitor. */
    children?: Snippet;
  }
  const { host, isRow = false, isCluster = false, children }: Props = $props();

  const { rules } = PARTS;
  const form = new Form();
  const path = $derived(['host', host, 'paused']);
  /**
   * Whether the host's alerts are paused. The value in the settings takes precedence, because the
   * observer reports a pause (`alerts.paused`) only for hosts that it knows.
   */
  const isPaused = $derived(Boolean(rules.value(path) ?? alerts.paused.has(host)));
  const isEditable = $derived(rules.state !== undefined && !rules.isLocked);
  const mayOperate = $derived(visitor.may('operator') && !isCluster);
  const mayRemove = $derived(visitor.may('admin') && isEditable);

  onMount(() => {
    if (!isRow) void rules.load();
  });

  async function togglePause() {
    // To resume, delete the pause (`null`) if only the dashboard has set it. A pause in the
    // operator's hand-written file cannot be deleted from here, so override it with `false`.
    const isPausedInDashboard =
      valueAt(rules.state?.page, path) === true && !valueAt(rules.state?.own, path);
    const resumed = isPausedInDashboard ? null : false;
    await form.run(() => rules.change([{ path, value: isPaused ? resumed : true }]));
  }
</script>

{#if mayOperate || mayRemove || children}
  <Menu label={ACTIONS.of(hostTitle(host))} class={isRow ? 'quiet' : ''}>
    {#snippet button()}
      {#if isRow}<Icon name="more" />{:else}{ACTIONS.menu}<Icon name="down" />{/if}
    {/snippet}
    {#if mayOperate}
      <button type="button" onclick={() => openSilence({ host })}>{ACTIONS.silence}</button>
      {#if isEditable}
        <button type="button" onclick={() => openHostThresholds(host)}>{THRESHOLD.open}</button>
        <button type="button" onclick={() => openOfflineForm(host)}>{OFFLINE.open}</button>
        <button type="button" title={isPaused ? undefined : ACTIONS.pauseHint} onclick={togglePause}
          >{isPaused ? ACTIONS.resume : ACTIONS.pause}</button
        >
        <button type="button" onclick={() => openEdit(host)}>{ACTIONS.edit}</button>
      {/if}
    {/if}
    {@render children?.()}
    {#if mayRemove}
      {#if !isCluster}
        <hr />
        <button type="button" onclick={() => openInstallDialog(host)}>{ACTIONS.rename}</button>
      {/if}
      <button type="button" class="danger" onclick={() => openRemoval(host)}
        >{ACTIONS.remove}</button
      >
    {/if}
  </Menu>
  {#if form.error}<div class="stack"><FormProblem {form} /></div>{/if}
{/if}

<style>
  div {
    flex-basis: 100%;
  }
</style>
