<!--
  This dialog asks for confirmation before it removes a host, and then explains how to uninstall the
  tracker.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import { hostTitle } from '../../lib/fleet/display-names.svelte';
  import type { RemovedHost } from '../../lib/generated';
  import { hostCommand } from '../../lib/hosts/commands';
  import { hubHosts } from '../../lib/hosts/hub-hosts.svelte';
  import { connection } from '../../lib/live/connection.svelte';
  import { REMOVE } from '../../lib/messages/hosts';
  import { link, route } from '../../lib/route.svelte';
  import { Form } from '../../lib/settings/form.svelte';
  import { PARTS } from '../../lib/settings/part.svelte';
  import Command from '../../ui/Command.svelte';
  import Dialog from '../../ui/Dialog.svelte';

  const { host, closed }: { host: string; closed: () => void } = $props();

  /** Read once, because removing the host also removes its display name. */
  const title = untrack(() => hostTitle(host));
  const form = new Form();
  let removed: RemovedHost | undefined = $state.raw();
  let wasCluster = $state(false);

  void hubHosts.load();

  const isServed = $derived(hubHosts.state?.is_served);
  const credentials = $derived(hubHosts.credentialsOf(host));
  const credentialsNote = $derived.by(() => {
    if (isServed !== true) return isServed === false ? REMOVE.notServed : '';
    if (credentials) return credentials.is_cluster ? REMOVE.cluster : REMOVE.credentials;
    return hubHosts.isHub(host) ? REMOVE.hub : REMOVE.noCredentials;
  });

  async function submit() {
    wasCluster = credentials?.is_cluster === true;
    removed = await hubHosts.remove(host);
    for (const part of [PARTS.rules, PARTS.hosts]) void part.load();
    // Keep the dialog open, so that it can explain how to uninstall the tracker.
    return false;
  }

  function leave() {
    if (removed && route.host === host) location.replace(link('table'));
    closed();
  }

  /** Focuses the close button, so that Enter cannot remove a host by accident. */
  function focusLast(inside: HTMLElement) {
    requestAnimationFrame(() => {
      inside.closest('form')?.querySelector<HTMLElement>('.cluster > :last-child')?.focus();
    });
  }
</script>

<Dialog
  heading={REMOVE.heading(title)}
  submit={removed ? undefined : submit}
  submitLabel={form.isBusy ? REMOVE.busy : REMOVE.submit}
  isDangerous
  {form}
  closed={leave}
>
  {#if removed}
    <p role="alert" {@attach focusLast}>{REMOVE.done(title)}</p>
    {#if removed.has_lost_login && !wasCluster}
      <p class="soft">{REMOVE.uninstall}</p>
      <Command command={REMOVE.uninstaller} />
    {/if}
    {#if removed.settings_problem}
      <p class="form-problem">{REMOVE.left} {removed.settings_problem}.</p>
    {/if}
  {:else}
    <p {@attach focusLast}>{REMOVE.what}</p>
    {#if credentialsNote}<p class={credentials ? 'soft' : 'callout'}>{credentialsNote}</p>{/if}
  {/if}
  {#if isServed === false && connection.addHostCommand !== ''}
    <p class="soft">{REMOVE.byCommand}</p>
    <Command command={hostCommand('remove', host)} />
  {/if}
</Dialog>
