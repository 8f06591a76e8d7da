<!-- These are all the actions that the visitor may take on a check or a job. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { CHECK, CHECKS_HOST, DOMAIN, jobOf } from '../../lib/alerts/kinds';
  import { kindOf, targetOf } from '../../lib/checks/draft';
  import type { HubCheck } from '../../lib/checks/saving';
  import { homeOf } from '../../lib/jobs/saving';
  import { CHECK_ACTIONS as MESSAGES } from '../../lib/messages/check-form';
  import { actionsFor, END_SILENCE } from '../../lib/messages/common';
  import { ACTIONS } from '../../lib/messages/hosts';
  import { REPLACE_URL } from '../../lib/messages/jobs';
  import type { Form } from '../../lib/settings/form.svelte';
  import { visitor } from '../../lib/visitor.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Menu from '../../ui/Menu.svelte';
  import { openEndSilence, openSilence } from '../hosts/dialogs';
  import { openJob, openReplaceUrl } from '../jobs/dialogs';
  import CheckDialog from './CheckDialog.svelte';

  interface Props {
    name: string;
    title: string;
    /** The check's settings, if the hub runs the check and the visitor is an admin. */
    hubCheck: HubCheck | undefined;
    /** Receives the errors of failed actions, which the parent shows. */
    form: Form;
    /** Called after the check was removed. It must move the focus, since the menu may be gone. */
    removed: () => void;
    /** A silence of a domain check covers its expiry alert. */
    isDomain?: boolean;
    isRow?: boolean;
    children?: Snippet;
  }
  const {
    name,
    title,
    hubCheck,
    form,
    removed,
    isDomain = kindOf(targetOf(hubCheck?.table ?? {})) === 'domain',
    isRow = false,
    children,
  }: Props = $props();

  const { part, path } = $derived(homeOf(name));
  const isJob = $derived(jobOf(name) !== undefined);
  const isEditable = $derived(hubCheck?.source === 'page' && !part.isLocked);
  let isEdited = $state(false);
  const subject = $derived({ host: CHECKS_HOST, resource: `${isDomain ? DOMAIN : CHECK}:${name}` });

  const set = (keys: readonly string[], value: unknown) =>
    form.run(() => part.change([{ path: [...path, ...keys], value }]));

  async function remove() {
    const done = removed;
    if (await set([], null)) done();
  }
</script>

{#snippet main()}
  {#if isEditable && hubCheck}
    <button type="button" onclick={() => (isJob ? openJob(hubCheck) : (isEdited = true))}
      >{MESSAGES.edit}</button
    >
    <button type="button" onclick={() => set(['enabled'], hubCheck.isPaused ? null : false)}
      >{hubCheck.isPaused ? MESSAGES.resume : MESSAGES.pause}</button
    >
  {/if}
{/snippet}

{#if !isRow}{@render main()}{/if}
<Menu label={actionsFor(title)} class={isRow ? 'quiet' : ''}>
  {#snippet button()}
    {#if isRow}<Icon name="more" />{:else}{ACTIONS.menu}<Icon name="down" />{/if}
  {/snippet}
  {#if isRow}{@render main()}{/if}
  {#if isEditable && hubCheck && isJob}
    <button type="button" onclick={() => openReplaceUrl(hubCheck)}>{REPLACE_URL.action}</button>
  {/if}
  {#if visitor.may('operator')}
    {#if alerts.isSilenced(subject.host, subject.resource, 'failed')}
      <button type="button" onclick={() => openEndSilence(subject)}>{END_SILENCE}…</button>
    {/if}
    <button type="button" onclick={() => openSilence(subject)}>{MESSAGES.silence}</button>
    {#if !isDomain}<button type="button" onclick={() => openSilence(subject, true)}
        >{MESSAGES.maintenance}</button
      >{/if}
  {/if}
  {@render children?.()}
  {#if isEditable}
    <hr />
    <button type="button" class="danger" onclick={remove}>{MESSAGES.remove}</button>
  {/if}
</Menu>
{#if isEdited}<CheckDialog check={hubCheck} closed={() => (isEdited = false)} />{/if}
