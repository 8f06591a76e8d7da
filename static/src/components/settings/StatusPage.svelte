<!--
  This settings tab manages the public status page. Admins choose what it shows, and operators post
  notes and withdraw incidents.
-->
<script lang="ts">
  import { CHECK, CHECKS_HOST } from '../../lib/alerts/kinds';
  import { manualLink } from '../../lib/manual/link';
  import { hostName } from '../../lib/messages/alerts';
  import { FORM } from '../../lib/messages/schedule';
  import { ENTRIES, NOTES, STATUS_PAGE as MESSAGES } from '../../lib/messages/status-page';
  import { settingsOf } from '../../lib/settings/part.svelte';
  import { entriesOf, rowOf, type StatusEntry } from '../../lib/status-page/entries';
  import { statusPageUrl } from '../../lib/status-page/incidents';
  import { visitor } from '../../lib/visitor.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Menu from '../../ui/Menu.svelte';
  import { openSilence } from '../hosts/dialogs';
  import EntriesForm from '../status-page/EntriesForm.svelte';
  import IncidentList from '../status-page/IncidentList.svelte';
  import NoteDialog from '../status-page/NoteDialog.svelte';
  import NoteList from '../status-page/NoteList.svelte';
  import Origin from './Origin.svelte';
  import PartNotice from './PartNotice.svelte';
  import SectionHead from './SectionHead.svelte';

  const part = settingsOf('status');

  let isPosting = $state(false);
  let head: { focus: () => void } | undefined = $state();

  const operatorEntries = $derived(entriesOf(part.state?.own));
  const chosen = $derived(entriesOf(part.state?.page));
  const isOn = $derived(operatorEntries.length + chosen.length > 0);
  const mayChoose = $derived(visitor.may('admin') && !part.isLocked);
</script>

{#snippet fixed(entries: readonly StatusEntry[], source: 'file' | 'page')}
  {#each entries.map(rowOf) as { name, kind, subject }, index (index)}
    <li>
      <span><bdi>{name}</bdi> <small>{ENTRIES.kinds[kind]} {subject}</small></span>
      {#if source === 'file'}<Origin {part} {source} />{/if}
    </li>
  {/each}
{/snippet}

<SectionHead
  heading={MESSAGES.heading}
  help={MESSAGES.help}
  manual={manualLink('status-page', 'make-it-public')}
  bind:this={head}
>
  {#if isOn}
    <Menu label={FORM.planHeading} class="">
      {#snippet button()}{FORM.planHeading}<Icon name="down" />{/snippet}
      {#each [...operatorEntries, ...chosen] as { name, check, host }, index (index)}
        {@const subject = host ? { host } : { host: CHECKS_HOST, resource: `${CHECK}:${check}` }}
        <button type="button" onclick={() => openSilence(subject, true)}><bdi>{name}</bdi></button>
      {/each}
      <hr />
      <button type="button" onclick={() => openSilence({ host: CHECKS_HOST }, true)}
        >{hostName(CHECKS_HOST)}</button
      >
    </Menu>
  {/if}
  {#if (isOn || part.state?.is_present === false) && !part.isLocked}
    <button type="button" class="primary" onclick={() => (isPosting = true)}>{NOTES.post}</button>
  {/if}
</SectionHead>
<PartNotice {part} />
{#if part.state !== undefined}
  {#if isOn}
    <p class="soft">
      {MESSAGES.on}
      <a href={statusPageUrl()} target="_blank" rel="noreferrer">{statusPageUrl()}</a>
    </p>
  {:else if part.state.is_present}
    <p>{MESSAGES.off} {visitor.may('admin') ? '' : MESSAGES.needsAdmin}</p>
  {/if}
  {#snippet entries()}
    {#if isOn || mayChoose}<h4>{ENTRIES.heading}</h4>{/if}
    <ul class="card entries">
      {@render fixed(operatorEntries, 'file')}
      {#if !mayChoose}{@render fixed(chosen, 'page')}{/if}
    </ul>
  {/snippet}
  {#if mayChoose}<EntriesForm {part} children={entries} />{:else}{@render entries()}{/if}
  <NoteList {part} removed={() => head?.focus()} />
  {#if isOn}<IncidentList {part} />{/if}
{/if}
{#if isPosting}<NoteDialog {part} closed={() => (isPosting = false)} />{/if}
