<!-- These are all the actions that the visitor may take on a check or a job. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { alerts } from '../../lib/alerts/alerts.svelte';
  import { jobOf } from '../../lib/alerts/kinds';
  import { silencedOf, type Subject } from '../../lib/alerts/subjects';
  import type { HubCheck } from '../../lib/checks/saving';
  import { homeOf, isEditable, removeEach, setPaused } from '../../lib/jobs/saving';
  import { CHECK_ACTIONS as MESSAGES } from '../../lib/messages/check-form';
  import { actionsFor, END_SILENCE } from '../../lib/messages/common';
  import { ACTIONS } from '../../lib/messages/hosts';
  import { REPLACE_URL } from '../../lib/messages/jobs';
  import { openDialog } from '../../lib/open-dialog';
  import { route } from '../../lib/route.svelte';
  import { attempt } from '../../lib/settings/saved';
  import { visitor } from '../../lib/visitor.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Menu from '../../ui/Menu.svelte';
  import { openEndSilence, openSilence } from '../hosts/dialogs';
  import { openJob, openNewJob, openReplaceUrl } from '../jobs/dialogs';
  import CheckDialog from './CheckDialog.svelte';

  interface Props {
    name: string;
    title: string;
    /** The check's settings, if the hub runs the check and the visitor is an admin. */
    hubCheck: HubCheck | undefined;
    /** Called after the check was removed. It must move the focus, since the menu may be gone. */
    removed: () => void;
    /** A silence of a domain check covers its expiry alert. */
    isDomain: boolean;
    isRow?: boolean;
    children?: Snippet;
  }
  const { name, title, hubCheck, removed, isDomain, isRow = false, children }: Props = $props();

  const isJob = $derived(jobOf(name) !== undefined);
  const editable = $derived(isEditable(hubCheck) ? hubCheck : undefined);
  const subject: Subject = $derived({ kind: 'check', name, isDomain });
  const silenced = $derived(silencedOf(subject));

  /** The list stays open for further copies. A check's page leads to its copy. */
  async function duplicate(original: HubCheck) {
    const [names, view] = [[] as (string | undefined)[], isRow ? undefined : location.hash];
    if (isJob) names.push(await openNewJob(original));
    else await openDialog(CheckDialog, { original, stored: (copy: string) => names.push(copy) });
    if (names[0] !== undefined && view === location.hash) route.go({ check: names[0] });
  }

  function remove(check: HubCheck) {
    const done = removed;
    return attempt(() => removeEach([check]).then(done));
  }
</script>

{#snippet main()}
  {#if editable}
    {const check = $derived(editable)}
    <button
      type="button"
      onclick={() => (isJob ? openJob(check) : openDialog(CheckDialog, { check }))}
    >
      {MESSAGES.edit}
    </button>
    <button type="button" onclick={() => attempt(() => setPaused([check], !check.isPaused))}>
      {check.isPaused ? MESSAGES.resume : MESSAGES.pause}
    </button>
  {/if}
{/snippet}

{#if !isRow}{@render main()}{/if}
<Menu label={actionsFor(title)} class={isRow ? 'quiet small' : ''}>
  {#snippet button()}
    {#if isRow}<Icon name="more" />{:else}{ACTIONS.menu}<Icon name="down" />{/if}
  {/snippet}
  {#if isRow}{@render main()}{/if}
  {#if hubCheck && !homeOf(name).part.isLocked}
    <button type="button" onclick={() => duplicate(hubCheck)}>{MESSAGES.duplicate}</button>
  {/if}
  {#if editable && isJob}
    <button type="button" onclick={() => openReplaceUrl(editable)}>{REPLACE_URL.action}</button>
  {/if}
  {#if visitor.may('operator')}
    {#if alerts.isSilenced(silenced.host, silenced.resource, 'failed')}
      <button type="button" onclick={() => openEndSilence(silenced)}>{END_SILENCE}…</button>
    {/if}
    <button type="button" onclick={() => openSilence([subject])}>{MESSAGES.silence}</button>
    {#if !isDomain}<button type="button" onclick={() => openSilence([subject], true)}>
        {MESSAGES.maintenance}
      </button>{/if}
  {/if}
  {@render children?.()}
  {#if editable}
    <hr />
    <button type="button" class="danger" onclick={() => remove(editable)}>{MESSAGES.remove}</button>
  {/if}
</Menu>
