<!--
  This settings tab manages the status pages. Admins choose what they show, and operators post
  notes and withdraw incidents.
-->
<script lang="ts">
  import { tick } from 'svelte';
  import { CHECKS_HOST } from '../../lib/alerts/kinds';
  import { MAIN_PAGE } from '../../lib/generated/constants';
  import { manualLink } from '../../lib/manual/link';
  import { hostName } from '../../lib/messages/alerts';
  import { FORM } from '../../lib/messages/schedule';
  import { ENTRIES, NOTES, PAGES, STATUS_PAGE as MESSAGES } from '../../lib/messages/status-page';
  import { openDialog } from '../../lib/open-dialog';
  import { link, route } from '../../lib/route.svelte';
  import { settingsOf } from '../../lib/settings/part.svelte';
  import { checksOf, entriesOf, rowOf, type StatusEntry } from '../../lib/status-page/entries';
  import { Page, pagesOf } from '../../lib/status-page/pages';
  import { visitor } from '../../lib/visitor.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Icon from '../../ui/Icon.svelte';
  import Menu from '../../ui/Menu.svelte';
  import AddPageDialog from '../status-page/AddPageDialog.svelte';
  import CopyBadge from '../status-page/CopyBadge.svelte';
  import EntriesForm from '../status-page/EntriesForm.svelte';
  import IncidentList from '../status-page/IncidentList.svelte';
  import NoteDialog from '../status-page/NoteDialog.svelte';
  import NoteList from '../status-page/NoteList.svelte';
  import PageAddress from '../status-page/PageAddress.svelte';
  import PageList from '../status-page/PageList.svelte';
  import Origin from './Origin.svelte';
  import PartNotice from './PartNotice.svelte';
  import SectionHead from './SectionHead.svelte';

  const part = settingsOf('status');

  let dialog: 'note' | 'add' | 'remove' | undefined = $state();
  let head: { focus: () => void } | undefined = $state();

  const pages = $derived(pagesOf(part));
  const hasSeveral = $derived(pages.length > 1);
  const chosenName = $derived(pages.find(({ name }) => name === route.query.item)?.name);
  const isList = $derived(hasSeveral && chosenName === undefined);
  const page = $derived(new Page(part, chosenName ?? MAIN_PAGE));
  const isOn = $derived(!isList && page.entries.length > 0);
  const mayChoose = $derived(visitor.may('admin') && !part.isLocked);

  async function showPage(item: string | undefined) {
    dialog = undefined;
    // Navigation is held back until the dialog's form is gone.
    await tick();
    if (item !== undefined) route.change({ item });
    head?.focus();
  }

  /** Plans maintenance of `entries`, or else of all checks. Its notice appears only on this page. */
  async function plan(entries?: readonly StatusEntry[]) {
    const hosts = new Set(entries?.flatMap(({ host }) => host ?? []) ?? [CHECKS_HOST]);
    const subjects = [
      ...[...hosts].map((name) => ({ kind: 'host' as const, name })),
      ...[...new Set(entries?.flatMap(checksOf))].map((name) => ({ kind: 'check' as const, name })),
    ];
    const action = {
      kind: 'silence' as const,
      alerts: [],
      isMaintenance: true,
      subjects,
      statusPage: page.name,
    };
    await openDialog((await import('../alerts/ActionDialog.svelte')).default, { action });
  }
</script>

{#snippet fixed(entries: readonly StatusEntry[], source: 'file' | 'page')}
  {#each entries.map(rowOf) as { name, kind, subject }, index (index)}
    <li>
      <span><bdi>{name}</bdi> <small>{ENTRIES.kinds[kind]} {subject}</small></span>
      {#if source === 'file'}<Origin {part} {source} />{/if}
      <CopyBadge {page} {name} />
    </li>
  {/each}
{/snippet}

{#if hasSeveral && !isList}<p><a href={link('settings', { tab: 'status' })}>{PAGES.all}</a></p>{/if}
<SectionHead
  heading={hasSeveral && !isList ? page.title : MESSAGES.heading}
  help={hasSeveral ? PAGES.help : MESSAGES.help}
  manual={manualLink('status-page', 'make-it-public')}
  bind:this={head}
>
  {#if mayChoose && (isList || !hasSeveral)}
    <button type="button" onclick={() => (dialog = 'add')}>{PAGES.add}</button>
  {:else if mayChoose && page.name !== MAIN_PAGE && page.operatorTable === undefined}
    <button type="button" onclick={() => (dialog = 'remove')}>{PAGES.remove}…</button>
  {/if}
  {#if isOn}
    <Menu label={FORM.planHeading} class="">
      {#snippet button()}{FORM.planHeading}<Icon name="down" />{/snippet}
      {#each page.entries as entry, index (index)}
        <button type="button" onclick={() => plan([entry])}><bdi>{entry.name}</bdi></button>
      {/each}
      <hr />
      <button type="button" onclick={() => plan(hasSeveral ? page.entries : undefined)}>
        {hasSeveral ? MESSAGES.allEntries : hostName(CHECKS_HOST)}
      </button>
    </Menu>
  {/if}
  {#if (isOn || part.state?.is_present === false) && !part.isLocked}
    <button type="button" class="primary" onclick={() => (dialog = 'note')}>{NOTES.post}</button>
  {/if}
</SectionHead>
<PartNotice {part} />
{#if pages.some(({ domains }) => domains.length > 0)}
  <p class="soft">
    {PAGES.otherNames(pages.find(({ address }) => address?.is_fallback)?.title)}
  </p>
{/if}
{#if isList}
  <PageList {pages} />
{:else if part.state !== undefined}
  {#if isOn}
    <PageAddress {page} mayChange={mayChoose} />
  {:else if part.state.is_present}
    <p>{MESSAGES.off} {visitor.may('admin') ? '' : MESSAGES.needsAdmin}</p>
  {/if}
  {#snippet entries()}
    {#if isOn || mayChoose}<h4>{ENTRIES.heading}</h4>{/if}
    <ul class="card entries">
      {@render fixed(entriesOf(page.operatorTable), 'file')}
      {#if !mayChoose}{@render fixed(entriesOf(page.dashboardTable), 'page')}{/if}
    </ul>
  {/snippet}
  {#key page.name}
    {#if mayChoose}<EntriesForm {page} children={entries} />{:else}{@render entries()}{/if}
    <NoteList {page} removed={() => head?.focus()} />
    {#if isOn}<IncidentList {page} />{/if}
  {/key}
{/if}
{#if dialog === 'note'}
  <NoteDialog {page} closed={() => (dialog = undefined)} />
{:else if dialog === 'add'}
  <AddPageDialog {part} closed={showPage} />
{:else if dialog === 'remove'}
  <Dialog
    heading={PAGES.remove}
    submitLabel={PAGES.remove}
    submit={() => page.change([{ path: [], value: null }])}
    closed={() => showPage(undefined)}
  >
    <p>{PAGES.removeHelp(page.title)}</p>
    {#if page.domains.length > 0}<p class="callout">{PAGES.removeDomains}</p>{/if}
  </Dialog>
{/if}
